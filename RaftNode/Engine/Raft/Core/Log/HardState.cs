namespace RaftNode.Raft.Core.Log;

/// <summary>
/// Represents the persistent state of a node, apart from its log (Raft paper, figure 2). It must be persisted before any message that
/// depends on it is sent.
/// </summary>
/// <param name="Term">The latest term that the node has seen. The term never decreases.</param>
/// <param name="Vote">The ID of the candidate that the node voted for in that term, or 0 if it hasn't voted.</param>
/// <param name="RepairTarget">
/// The last acknowledged position that was lost to disk corruption, or <see cref="LogPosition.Origin"/> if nothing was lost. The node may
/// be missing committed entries, so it doesn't vote or start elections until its log reaches this position again.
/// </param>
internal readonly record struct HardState(long Term, ulong Vote, LogPosition RepairTarget)
{
    /// <summary>Gets the <see cref="RepairTarget"/> value that permanently prevents a node from participating in its group.</summary>
    public static LogPosition Unreachable => new(long.MaxValue, 0);
}
