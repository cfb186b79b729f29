namespace RedisLib;

/// <summary>Specifies the topology of a Redis deployment. The configuration key is <c>Redis:Mode</c>.</summary>
public enum RedisMode
{
    /// <summary>A single master that accepts writes and replicates them to its replicas. Failover is manual.</summary>
    MasterReplica,

    /// <summary>A master and its replicas, monitored by sentinels that promote a replica if the master fails.</summary>
    Sentinel,

    /// <summary>
    /// A Redis Cluster, which shards 16,384 hash slots across multiple masters. A replica takes over if its master fails.
    /// </summary>
    Cluster,

    /// <summary>
    /// A group of RaftNode servers that elect a leader automatically and commit each write on a majority of nodes. A failover doesn't lose
    /// acknowledged writes.
    /// </summary>
    Raft,
}
