namespace RaftNode.Server.Features;

/// <summary>Invokes a feature's callback at a scheduled time. The event loop doesn't sleep past that time.</summary>
internal sealed class Alarm(Action ring)
{
    /// <summary>Gets or sets the scheduled time as a Unix time in milliseconds, or null if nothing is scheduled.</summary>
    public long? At { get; set; }

    /// <summary>Invokes the callback if the scheduled time has been reached.</summary>
    public void Ring(long now)
    {
        if (At <= now)
        {
            ring();
        }
    }
}
