namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>Specifies how a relay treats the bytes that flow in one direction of a connection.</summary>
internal sealed record LinkRule
{
    /// <summary>Gets the rule that forwards bytes immediately.</summary>
    public static LinkRule Open { get; } = new();

    /// <summary>Gets the rule that holds back all bytes.</summary>
    public static LinkRule Held { get; } = new() { IsHeld = true };

    /// <summary>
    /// Gets a value indicating whether bytes, and the closing of the connection, are held back. They are delivered in order when the rule
    /// changes, as TCP's retransmissions would deliver them after a network outage.
    /// </summary>
    public bool IsHeld { get; init; }

    /// <summary>Gets the time by which each byte is delayed.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>
    /// Gets a value indicating whether queued bytes are discarded when the sender closes the connection, as if they had never been sent.
    /// </summary>
    public bool DiscardsOnClose { get; init; }

    /// <summary>Gets the bandwidth limit that this direction shares with others, or null if there is none.</summary>
    public Throttle? Throttle { get; init; }

    public bool IsOpen => !IsHeld && Delay == TimeSpan.Zero && Throttle is null;
}
