namespace RaftNode.Raft.Host.Leases;

/// <summary>The waits that near caches have caused, in all terms of a member.</summary>
internal sealed class LeaseStatistics
{
    /// <summary>The number of invalidations that the group had to wait for.</summary>
    public long Waits { get; set; }

    /// <summary>The time in which any of them was open. The members replicate meanwhile, so clients notice less.</summary>
    public TimeSpan WaitTime { get; set; }

    /// <summary>The number of leases that were waited for to their end.</summary>
    public long Timeouts { get; set; }

    /// <summary>The number of lease requests that were refused because the cache or its user had delayed writes.</summary>
    public long Refusals { get; set; }
}
