namespace RaftNode.Raft.Core;

/// <summary>Defines the safety rules for the near cache leases that a leader grants to clients. See docs/design/near-cache.md.</summary>
/// <remarks>
/// Production code uses only the standard rules. The simulation substitutes faulty rules to verify that it detects the resulting bugs.
/// </remarks>
internal class LeaseRules
{
    /// <summary>The maximum tolerated ratio of the leader's clock speed to a client's clock speed.</summary>
    private const double ClockRatio = 1.2;

    public static LeaseRules Default { get; } = new();

    /// <summary>
    /// Returns the duration of a client lease, capped at the remaining time of the leader lease. The cap is needed because the next leader
    /// doesn't know about this leader's clients.
    /// </summary>
    public virtual TimeSpan GetLeaseDuration(TimeSpan requested, TimeSpan ownLease) => requested < ownLease ? requested : ownLease;

    /// <summary>Returns the lease duration to report to the client, shortened to allow for clock drift.</summary>
    public virtual TimeSpan GetClientDuration(TimeSpan duration) => duration / ClockRatio;

    /// <summary>
    /// Determines whether a client's lease can be renewed. Renewing it while invalidations are unacknowledged could make stale cache
    /// entries usable again.
    /// </summary>
    public virtual bool CanRenew(long unacknowledged) => unacknowledged == 0;

    /// <summary>Determines whether the leader can give up leadership. It must wait until all client leases have expired.</summary>
    public virtual bool CanStepDown(bool hasClientLease) => !hasClientLease;

    /// <summary>
    /// Determines whether the leader can grant client leases. It can't after it has sent a TimeoutNow request, because the request can
    /// still arrive and start an election after the transfer is aborted.
    /// </summary>
    public virtual bool CanGrantLease(bool hasSentTimeoutNow) => !hasSentTimeoutNow;
}
