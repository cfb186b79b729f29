namespace RaftNode.Raft.Host.Leases;

/// <summary>Holds statistics on the delays caused by near caches, accumulated over all terms of a node.</summary>
internal sealed class LeaseStatistics
{
    /// <summary>Gets or sets the number of invalidations that the leader had to wait for.</summary>
    public long Waits { get; set; }

    /// <summary>
    /// Gets or sets the total time during which at least one invalidation was pending. Replication continues during that time, so the added
    /// client latency is lower.
    /// </summary>
    public TimeSpan WaitTime { get; set; }

    /// <summary>Gets or sets the number of times that a lease expired before the near cache acknowledged an invalidation.</summary>
    public long Timeouts { get; set; }

    /// <summary>
    /// Gets or sets the number of lease requests that were rejected because the near cache or its user had delayed writes.
    /// </summary>
    public long Rejections { get; set; }
}
