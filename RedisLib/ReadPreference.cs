namespace RedisLib;

/// <summary>Specifies which nodes serve reads. The configuration key is <c>Redis:ReadFrom</c>.</summary>
public enum ReadPreference
{
    /// <summary>
    /// <see cref="IRedisConnection.ReadAsync"/> reads from a random replica, falling back to the master if no replica responds. Other reads
    /// behave as with <see cref="PreferMaster"/>. Values may be stale, except in Raft mode.
    /// </summary>
    Replica,

    /// <summary>
    /// Reads from the master, and waits for one during a failover. This is the default. In Raft mode, a follower serves the read if the
    /// leader doesn't respond, because follower reads are never stale.
    /// </summary>
    Master,

    /// <summary>
    /// Reads from the master, falling back to a replica if the master doesn't respond, such as during a failover. Values may then be stale,
    /// except in Raft mode.
    /// </summary>
    PreferMaster,
}
