namespace RaftNode.Raft.Host;

/// <summary>
/// Describes the conditions that must be met before a batch of replies can be sent. The same type describes how far the Raft group has
/// progressed. Each value only increases within a term, so batches are released in order.
/// </summary>
/// <param name="Index">The log index that must be committed.</param>
/// <param name="Read">The number of the leadership check that a quorum or the leader lease must confirm, or 0 for none.</param>
/// <param name="Invalidation">
/// The number of the near cache invalidation that must complete, or 0 for none. A commit already waits for invalidations, but a key can
/// expire without a log entry.
/// </param>
internal readonly record struct CommitBarrier(long Index, long Read, long Invalidation = 0)
{
    public bool Covers(CommitBarrier needed) => Index >= needed.Index && Read >= needed.Read && Invalidation >= needed.Invalidation;
}
