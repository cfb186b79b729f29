namespace RaftNode.Raft.Core.Membership;

/// <summary>Specifies why a membership change was rejected. A rejected change has no effect.</summary>
internal enum MembershipError
{
    None,

    /// <summary>This node isn't the leader.</summary>
    NotLeader,

    /// <summary>
    /// The leader hasn't yet committed an entry in its term. Changing the membership before then could create two disjoint majorities.
    /// </summary>
    NotReady,

    /// <summary>The previous membership change hasn't been committed yet.</summary>
    InProgress,

    /// <summary>A leadership transfer is in progress.</summary>
    Transferring,

    /// <summary>The node isn't in the group, or the node to promote isn't a learner.</summary>
    UnknownMember,

    /// <summary>The node ID is 0, is already in use, or belonged to a removed node.</summary>
    IdTaken,

    /// <summary>The group has reached the maximum number of current or removed nodes.</summary>
    TooMany,

    /// <summary>The node is the only voter and can't be removed.</summary>
    LastVoter,

    /// <summary>The leader has too much uncommitted data. See <see cref="ProposalError.TooMuchInFlight"/>.</summary>
    TooMuchInFlight,
}
