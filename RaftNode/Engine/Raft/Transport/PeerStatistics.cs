namespace RaftNode.Raft.Transport;

/// <summary>Specifies the state of the connection to a peer. <c>Connecting</c> includes the handshake.</summary>
internal enum PeerState
{
    Disconnected,
    Resolving,
    Connecting,
    Connected,
}

/// <summary>
/// Contains the connection statistics of a peer for INFO and metrics. <c>Errors</c> counts failed connection attempts and lost connections.
/// </summary>
internal sealed record PeerStatistics(ulong Id, PeerState State, long Connects, long Errors, long WaitingBytes);
