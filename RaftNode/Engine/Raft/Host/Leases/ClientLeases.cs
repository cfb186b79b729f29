using RaftNode.Raft.Core;

namespace RaftNode.Raft.Host.Leases;

/// <summary>
/// Manages the near cache leases for one leader term. A change isn't committed until every near cache that holds an affected key has
/// acknowledged the invalidation or its lease has expired.
/// </summary>
/// <remarks>
/// Replies, pub/sub messages, followers and snapshots all wait for the commit, so none of them can expose the change earlier.
/// </remarks>
internal sealed class ClientLeases(RaftCore core, LeaseRules rules, LeaseStatistics statistics)
{
    /// <summary>The pending invalidations, oldest first. An invalidation stays in the queue for at most one lease duration.</summary>
    private readonly Queue<Wait> _waits = new();
    private TimeSpan _countedUntil;

    /// <summary>Gets the total number of invalidations sent to near caches that held a lease.</summary>
    public long Awaited { get; private set; }

    /// <summary>Gets the number of invalidations that have completed, in order, by being acknowledged or by timing out.</summary>
    public long Settled => Awaited - _waits.Count;

    /// <summary>Gets the time by which <see cref="Settle"/> must be called, or null if no invalidation is pending.</summary>
    public TimeSpan? Deadline => _waits.TryPeek(out var first) ? first.Lease.ExpiresAt : null;

    /// <summary>Renews a near cache lease.</summary>
    /// <returns>
    /// How long the client can read from its cache, measured from when it sent the request, or zero if no lease is granted.
    /// </returns>
    public TimeSpan Renew(ClientLease lease, TimeSpan maxDuration, TimeSpan now)
    {
        var isSuspended = lease.Penalty.IsSuspended(now);
        statistics.Rejections += isSuspended ? 1 : 0;
        var granted = !isSuspended && rules.CanRenew(lease.Sent - lease.Acknowledged) ? core.GrantLease(maxDuration, now) : TimeSpan.Zero;
        lease.ExpiresAt = now + granted > lease.ExpiresAt ? now + granted : lease.ExpiresAt;
        return rules.GetClientDuration(granted);
    }

    /// <summary>Records that an invalidation was sent. This method must be called before the corresponding change is proposed.</summary>
    public void RecordInvalidation(ClientLease lease, TimeSpan now)
    {
        lease.RecordSent(now);
        if (now >= lease.ExpiresAt)
        {
            return;
        }

        if (_waits.Count == 0)
        {
            _countedUntil = now;
            core.LimitCommit(core.Last.Index);
        }

        _waits.Enqueue(new Wait(lease, lease.Sent, core.Last.Index));
        Awaited++;
        statistics.Waits++;
    }

    /// <summary>
    /// Removes the invalidations that were acknowledged or have timed out, and allows the entries before the next pending invalidation to
    /// be committed.
    /// </summary>
    public void Settle(TimeSpan now)
    {
        if (_waits.Count == 0)
        {
            return;
        }

        statistics.WaitTime += now - _countedUntil;
        _countedUntil = now;
        while (_waits.TryPeek(out var wait) && (wait.Number <= wait.Lease.Acknowledged || now >= wait.Lease.ExpiresAt))
        {
            _waits.Dequeue();

            // Count a timeout only once per lease, at the first unacknowledged invalidation.
            if (wait.Number == wait.Lease.Acknowledged + 1)
            {
                statistics.Timeouts++;
                wait.Lease.RecordMiss(now);
            }
        }

        core.LimitCommit(_waits.TryPeek(out var next) ? next.LastIndex : long.MaxValue);
    }

    /// <summary>A pending invalidation, with its per-cache sequence number and the index of the last entry proposed before it.</summary>
    private readonly record struct Wait(ClientLease Lease, long Number, long LastIndex);
}
