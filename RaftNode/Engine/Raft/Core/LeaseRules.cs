namespace RaftNode.Raft.Core;

/// <summary>The conditions for the leases that a leader gives to clients. The numbers are those of docs/design/near-cache.md.</summary>
/// <remarks>There is one set of rules. The simulation has others, to see that it finds what goes wrong without them.</remarks>
internal class LeaseRules
{
    /// <summary>The leader's clock may run this much faster than a client's.</summary>
    private const double ClockRatio = 1.2;

    public static LeaseRules Exact { get; } = new();

    /// <summary>Returns the length of a promise: it ends with the leader's own lease, since the next leader knows no client (6).</summary>
    public virtual TimeSpan LengthOfPromise(TimeSpan wanted, TimeSpan ownLease) => wanted < ownLease ? wanted : ownLease;

    /// <summary>Returns the part of a promise that a client may count on, by its own clock (6).</summary>
    public virtual TimeSpan ShareOfClient(TimeSpan promise) => promise / ClockRatio;

    /// <summary>Whether a client gets a new lease. It would revive the entries whose invalidations the client has missed (6).</summary>
    public virtual bool MayRenew(long unacknowledged) => unacknowledged == 0;

    /// <summary>Whether a leader may let another member take over (8).</summary>
    public virtual bool MayYield(bool hasPromise) => !hasPromise;

    /// <summary>Whether a leader may promise. A request to campaign may arrive at any time, even after an aborted transfer (8).</summary>
    public virtual bool MayPromise(bool hasAskedToCampaign) => !hasAskedToCampaign;
}
