using RaftNode.Raft.Core;

namespace RaftNode.Raft.Host.Leases;

/// <summary>
/// The leases of near caches in one term. A change is not committed until each cache of its keys has acknowledged the invalidation, or its
/// lease has ended. Replies, messages, followers and snapshots all wait for the commit, so none of them reveals the change earlier.
/// </summary>
internal sealed class ClientLeases(RaftMember core, LeaseRules rules, LeaseStatistics statistics)
{
    /// <summary>The awaited invalidations, oldest first. None stays for longer than a lease.</summary>
    private readonly Queue<Wait> _waits = new();
    private TimeSpan _countedUntil;

    /// <summary>The number of invalidations that were sent to caches with a lease.</summary>
    public long Awaited { get; private set; }

    /// <summary>The number of those, from the first on, whose wait is over.</summary>
    public long Settled => Awaited - _waits.Count;

    /// <summary>The latest time at which <see cref="Settle"/> is to be called; null while nothing waits.</summary>
    public TimeSpan? Deadline => _waits.TryPeek(out var first) ? first.Lease.End : null;

    /// <summary>Renews a lease.</summary>
    /// <returns>The time for which the client may read its cache, from when it sent the request; zero if it gets no lease.</returns>
    public TimeSpan Renew(ClientLease lease, TimeSpan longest, TimeSpan now)
    {
        var isSuspended = lease.Penalty.IsSuspended(now);
        statistics.Refusals += isSuspended ? 1 : 0;
        var promise = !isSuspended && rules.MayRenew(lease.Sent - lease.Acknowledged) ? core.Promise(longest, now) : TimeSpan.Zero;
        lease.End = now + promise > lease.End ? now + promise : lease.End;
        return rules.ShareOfClient(promise);
    }

    /// <summary>Counts an invalidation, before its change is proposed.</summary>
    public void NoteInvalidation(ClientLease lease, TimeSpan now)
    {
        lease.NoteSent(now);
        if (now >= lease.End)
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

    /// <summary>Ends the waits that are over, and lets the core commit the entries before the next one.</summary>
    public void Settle(TimeSpan now)
    {
        if (_waits.Count == 0)
        {
            return;
        }

        statistics.WaitTime += now - _countedUntil;
        _countedUntil = now;
        while (_waits.TryPeek(out var wait) && (wait.Number <= wait.Lease.Acknowledged || now >= wait.Lease.End))
        {
            _waits.Dequeue();

            // A lease counts once, at the first invalidation that it has missed.
            if (wait.Number == wait.Lease.Acknowledged + 1)
            {
                statistics.Timeouts++;
                wait.Lease.NoteMiss(now);
            }
        }

        core.LimitCommit(_waits.TryPeek(out var next) ? next.LastIndex : long.MaxValue);
    }

    /// <summary>An invalidation, by its number among those of its cache, and the last entry that was proposed before it.</summary>
    private readonly record struct Wait(ClientLease Lease, long Number, long LastIndex);
}
