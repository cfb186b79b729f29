namespace RaftNode.Raft.Host.Leases;

/// <summary>Tracks the lease and the invalidations of one near cache on the leader.</summary>
internal sealed class ClientLease(LeasePenalty penalty)
{
    /// <summary>The total delay of slow acknowledgments that counts as one missed lease, as a multiple of the slow threshold.</summary>
    private const int SlowDelaysPerMiss = 4;

    /// <summary>The fraction of time that a near cache can spend on slow acknowledgments without being penalized.</summary>
    private const double ToleratedFraction = 0.1;

    private TimeSpan? _waitingSince;
    private TimeSpan _slowTime;
    private TimeSpan _slowAt;

    public LeasePenalty Penalty => penalty;

    /// <summary>
    /// Gets or sets the time when the lease expires, by the leader's clock. The client is guaranteed not to read from its near cache after
    /// this time.
    /// </summary>
    public TimeSpan ExpiresAt { get; set; }

    /// <summary>Gets the number of invalidations sent to the client.</summary>
    public long Sent { get; private set; }

    /// <summary>Gets the number of invalidations that the client has acknowledged.</summary>
    public long Acknowledged { get; private set; }

    public void RecordSent(TimeSpan now)
    {
        Sent++;
        _waitingSince ??= now < ExpiresAt ? now : null;
    }

    /// <summary>Records that the client has applied the first <paramref name="count"/> invalidations.</summary>
    /// <param name="count">The total number of invalidations applied.</param>
    /// <param name="now">The current time.</param>
    /// <param name="slow">The delay above which an acknowledgment counts as slow.</param>
    public void Acknowledge(long count, TimeSpan now, TimeSpan slow)
    {
        if (count <= Acknowledged)
        {
            return;
        }

        Acknowledged = count;
        var delay = now - _waitingSince ?? TimeSpan.Zero;
        _waitingSince = _waitingSince is not null && count < Sent ? now : null;
        if (delay <= slow)
        {
            return;
        }

        var left = _slowTime - ((now - _slowAt) * ToleratedFraction);
        (_slowTime, _slowAt) = (delay + (left > TimeSpan.Zero ? left : TimeSpan.Zero), now);
        if (_slowTime >= slow * SlowDelaysPerMiss)
        {
            RecordMiss(now);
        }
    }

    /// <summary>Records that this near cache delayed writes for too long.</summary>
    public void RecordMiss(TimeSpan now)
    {
        (_waitingSince, _slowTime) = (null, TimeSpan.Zero);
        penalty.RecordMiss(now);
    }
}
