namespace RedisLib;

/// <summary>The figures of a near cache. Counts begin with the connection.</summary>
/// <param name="Hits">Reads answered from memory.</param>
/// <param name="Misses">Reads sent to a server.</param>
/// <param name="Invalidations">Entries removed because their keys have changed, or may have.</param>
/// <param name="Evictions">Entries removed to make room.</param>
/// <param name="Entries">The keys in memory now.</param>
/// <param name="Bytes">An estimate of their memory.</param>
/// <param name="IsExact">Whether writes wait for this cache, as on a Raft group, so that no read from memory is stale.</param>
public sealed record NearCacheStatistics(long Hits, long Misses, long Invalidations, long Evictions, int Entries, long Bytes, bool IsExact);
