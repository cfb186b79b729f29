namespace RaftNode.Raft.Transport;

/// <summary>The state of the connection with a member. <c>Connecting</c> includes the handshake.</summary>
internal enum PeerState
{
    Disconnected,
    Resolving,
    Connecting,
    Connected,
}

/// <summary>The figures of a member for INFO and metrics. <c>Errors</c> counts connections that broke or could not be made.</summary>
internal sealed record PeerStatistics(ulong Id, PeerState State, long Connects, long Errors, long WaitingBytes);
