namespace RedisLib;

/// <summary>Contains near cache statistics. The counters are cumulative since the connection was created.</summary>
/// <param name="Hits">The number of reads served from memory.</param>
/// <param name="Misses">The number of reads sent to a server.</param>
/// <param name="Invalidations">The number of entries removed because their keys changed or may have changed.</param>
/// <param name="Evictions">The number of entries evicted to free space.</param>
/// <param name="Entries">The number of keys currently cached.</param>
/// <param name="Bytes">The estimated memory usage of the cached entries, in bytes.</param>
/// <param name="IsExact">
/// Whether cached reads are guaranteed not to be stale because writes wait for invalidation, as in a Raft group.
/// </param>
public sealed record NearCacheStatistics(long Hits, long Misses, long Invalidations, long Evictions, int Entries, long Bytes, bool IsExact);
