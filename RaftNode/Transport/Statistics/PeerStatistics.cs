using RaftNode.Raft.Membership;

namespace RaftNode.Transport.Statistics;

/// <summary>The state of the connection with a member. <c>Connecting</c> includes the handshake.</summary>
internal enum PeerState
{
    Disconnected,
    Resolving,
    Connecting,
    Connected,
}

/// <summary>A member's counters. The transport hands out copies, to which it adds the current state.</summary>
internal sealed record PeerStatistics(ulong Id)
{
    /// <summary>Null for a peer that is not known as a member.</summary>
    public HostAndPort? Address { get; init; }

    public PeerState State { get; init; }

    public long WaitingBytes { get; init; }

    public long DroppedMessages { get; init; }

    public long Connects { get; set; }

    /// <summary>Connections that broke or could not be made.</summary>
    public long Errors { get; set; }

    public long Refusals { get; set; }

    public long SentBytes { get; set; }

    public string? LastProblem { get; set; }
}
