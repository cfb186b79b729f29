namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>
/// Identifies one side of a peer connection. The random instance ID distinguishes two processes that have the same node ID.
/// </summary>
internal readonly record struct PeerIdentity(ulong Id, Guid Instance);
