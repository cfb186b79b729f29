using RaftNode.Server.Blocking;
using RaftNode.Server.Features;

namespace RaftNode.Server.Loop;

/// <summary>Handles the timeouts of blocking commands and the alarms of features.</summary>
internal sealed class Timeouts(BlockedClients blocked, Alarm[] alarms)
{
    /// <summary>Gets the time of the next timeout or alarm as a Unix time in milliseconds, or null if there is none.</summary>
    public long? Next
    {
        get
        {
            var next = blocked.NextDeadline;
            foreach (var alarm in alarms)
            {
                next = next is null || alarm.DueAt < next ? alarm.DueAt : next;
            }

            return next;
        }
    }

    /// <summary>Handles the timeouts and alarms that are due.</summary>
    /// <param name="now">The current Unix time, in milliseconds.</param>
    public void Process(long now)
    {
        blocked.TimeOut(now);
        foreach (var alarm in alarms)
        {
            alarm.FireIfDue(now);
        }
    }
}
