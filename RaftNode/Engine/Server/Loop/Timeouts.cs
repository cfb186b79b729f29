using RaftNode.Server.Blocking;
using RaftNode.Server.Features;

namespace RaftNode.Server.Loop;

/// <summary>
/// Ends waits whose time has come: clients have waited long enough in a blocking command, or the alarm of a feature rings.
/// </summary>
internal sealed class Timeouts(BlockedClients blocked, Alarm[] alarms)
{
    /// <summary>The time at which the next wait ends, in milliseconds of Unix time.</summary>
    public long? Next
    {
        get
        {
            var next = blocked.NextDeadline;
            foreach (var alarm in alarms)
            {
                next = next is null || alarm.At < next ? alarm.At : next;
            }

            return next;
        }
    }

    /// <summary>Handles the timeouts that are due.</summary>
    /// <param name="now">The time, in milliseconds of Unix time.</param>
    public void End(long now)
    {
        blocked.TimeOut(now);
        foreach (var alarm in alarms)
        {
            alarm.Ring(now);
        }
    }
}
