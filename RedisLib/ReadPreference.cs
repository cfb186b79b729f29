namespace RedisLib;

/// <summary>
/// Specifies which nodes <see cref="IRedisConnection.ReadAsync"/> reads from. The configuration key is <c>Redis:ReadFrom</c>.
/// </summary>
public enum ReadPreference
{
    /// <summary>
    /// Reads from replicas in round-robin order, falling back to the master if no replica responds. Values may be slightly stale, except in
    /// Raft mode.
    /// </summary>
    Replica,

    /// <summary>Reads from the master, falling back to a replica if the master doesn't respond, such as during a failover.</summary>
    Master,
}
