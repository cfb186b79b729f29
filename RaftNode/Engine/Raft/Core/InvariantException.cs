namespace RaftNode.Raft.Core;

/// <summary>An invariant of Raft is broken. The member's memory or disk is corrupt, and the node has to end.</summary>
internal sealed class InvariantException(string which) : Exception($"An invariant of the consensus does not hold: {which}");
