namespace RaftNode.Server.Features;

/// <summary>Wakes a feature up at a time, which the event loop does not sleep beyond.</summary>
internal sealed class Alarm(Action ring)
{
    /// <summary>The time, in milliseconds of Unix time; null for never.</summary>
    public long? At { get; set; }

    /// <summary>Wakes the feature up if the time has come.</summary>
    public void Ring(long now)
    {
        if (At <= now)
        {
            ring();
        }
    }
}
