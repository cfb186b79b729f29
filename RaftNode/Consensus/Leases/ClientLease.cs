namespace RaftNode.Consensus.Leases;

/// <summary>The leader's record of one near cache.</summary>
internal sealed class ClientLease(LeasePenalty penalty)
{
    /// <summary>A cache that is slow to acknowledge this many times in a row is treated as if it had missed its lease.</summary>
    private const int SlowAcknowledgementsPerMiss = 3;

    private TimeSpan? _waitingSince;
    private int _slowAcknowledgements;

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
        if (_waitingSince is { } since)
        {
            _slowAcknowledgements = now - since > slow ? _slowAcknowledgements + 1 : 0;
            _waitingSince = count < Sent ? now : null;
        }

        if (_slowAcknowledgements == SlowAcknowledgementsPerMiss)
        {
            NoteMiss(now);
        }
    }

    /// <summary>Records that the group had to wait too long for this cache.</summary>
    public void NoteMiss(TimeSpan now)
    {
        (_waitingSince, _slowAcknowledgements) = (null, 0);
        penalty.NoteMiss(now);
    }

    /// <summary>Ends the lease early, because the client has stopped reading its cache.</summary>
    public void Release() => (End, Acknowledged) = (TimeSpan.Zero, Sent);
}
