namespace RaftNode.Raft.Host;

/// <summary>
/// The list of all that the replies of a round wait for. The same list says how far the group has come. Each item is a number that only
/// grows within a term, so rounds are released in order.
/// </summary>
/// <param name="Index">An entry that is committed.</param>
/// <param name="Read">A check that this member still leads, confirmed by a majority or the lease; 0 for none.</param>
/// <param name="Invalidation">
/// An invalidation that near caches have carried out; 0 for none. A commit includes that, but a key can expire without an entry.
/// </param>
internal readonly record struct Agreement(long Index, long Read, long Invalidation = 0)
{
    public bool Covers(Agreement needed) => Index >= needed.Index && Read >= needed.Read && Invalidation >= needed.Invalidation;
}
