namespace RaftNode.Server.Sessions;

/// <summary>The ways in which a member of a Raft group serves reads of a client.</summary>
internal enum ReadMode
{
    /// <summary>The leader serves them, once a majority has confirmed that it leads still.</summary>
    Linearizable,

    /// <summary>
    /// The leader serves them, as long as the clocks of the members, running about equally fast, say that no other member can lead.
    /// </summary>
    Lease,

    /// <summary>A follower serves them too, once it has reached the leader's read index.</summary>
    Follower,

    /// <summary>Any member that has heard of the leader a short while ago serves them, as of what it has.</summary>
    Stale,
}
