namespace RaftNode.Raft.Core;

/// <summary>
/// Thrown when a Raft invariant is violated. The node's state in memory or on disk is corrupt, and the node must shut down.
/// </summary>
internal sealed class InvariantException(string description) : Exception($"A Raft invariant was violated: {description}");
