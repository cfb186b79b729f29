namespace RaftNode.Server.Features;

/// <summary>Invokes a feature's callback at a scheduled time. The event loop doesn't sleep past that time.</summary>
internal sealed class Alarm(Action callback)
{
    /// <summary>Gets or sets the scheduled time as a Unix time in milliseconds, or null if nothing is scheduled.</summary>
    public long? DueAt { get; set; }

    /// <summary>Invokes the callback if the scheduled time has been reached.</summary>
    public void FireIfDue(long now)
    {
        if (DueAt <= now)
        {
            callback();
        }
    }
}
