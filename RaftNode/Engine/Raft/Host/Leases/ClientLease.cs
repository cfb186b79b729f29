namespace RaftNode.Raft.Host.Leases;

/// <summary>The leader's record of one near cache.</summary>
internal sealed class ClientLease(LeasePenalty penalty)
{
    /// <summary>Slow acknowledgements count as a missed lease once they add up to this many times the slow threshold.</summary>
    private const int SlowDelaysPerMiss = 4;

    /// <summary>The share of time that a cache may spend on slow acknowledgements without a penalty.</summary>
    private const double ForgivenShare = 0.1;

    private TimeSpan? _waitingSince;
    private TimeSpan _slowTime;
    private TimeSpan _slowAt;

    public LeasePenalty Penalty => penalty;

    /// <summary>The time from which the client certainly reads nothing from its cache, by the leader's clock.</summary>
    public TimeSpan End { get; set; }

    /// <summary>The number of invalidations that the client was sent.</summary>
    public long Sent { get; private set; }

    /// <summary>The number of invalidations that the client has applied.</summary>
    public long Acknowledged { get; private set; }

    public void NoteSent(TimeSpan now)
    {
        Sent++;
        _waitingSince ??= now < End ? now : null;
    }

    /// <summary>Records that the client has applied the first <paramref name="count"/> invalidations.</summary>
    /// <param name="count">The number of invalidations.</param>
    /// <param name="now">The current time.</param>
    /// <param name="slow">The delay above which an acknowledgement counts as slow.</param>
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

        var left = _slowTime - ((now - _slowAt) * ForgivenShare);
        (_slowTime, _slowAt) = (delay + (left > TimeSpan.Zero ? left : TimeSpan.Zero), now);
        if (_slowTime >= slow * SlowDelaysPerMiss)
        {
            NoteMiss(now);
        }
    }

    /// <summary>Records that the group had to wait too long for this cache.</summary>
    public void NoteMiss(TimeSpan now)
    {
        (_waitingSince, _slowTime) = (null, TimeSpan.Zero);
        penalty.NoteMiss(now);
    }
}
