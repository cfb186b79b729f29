namespace RaftNode.Server.Sessions;

/// <summary>Specifies how a Raft node serves a client's reads.</summary>
internal enum ReadMode
{
    /// <summary>The leader serves reads after a quorum has confirmed that it is still the leader.</summary>
    Linearizable,

    /// <summary>
    /// The leader serves reads while it holds a valid lease. This mode assumes that the nodes' clocks run at about the same rate.
    /// </summary>
    Lease,

    /// <summary>Followers also serve reads, after they have caught up with the leader's read index.</summary>
    Follower,

    /// <summary>Any node that has recently heard from the leader serves reads from its local data, which might be stale.</summary>
    Stale,
}
