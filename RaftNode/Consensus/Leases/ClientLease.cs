namespace RaftNode.Consensus.Leases;

/// <summary>The leader's account of one near cache.</summary>
internal sealed class ClientLease
{
    /// <summary>The time from which the client certainly reads nothing from its cache, by the leader's clock.</summary>
    public TimeSpan End { get; set; }

    /// <summary>The number of invalidations that the client was sent.</summary>
    public long Sent { get; set; }

    /// <summary>The number of invalidations that the client has carried out.</summary>
    public long Acknowledged { get; set; }
}
