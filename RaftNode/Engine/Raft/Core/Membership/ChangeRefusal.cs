namespace RaftNode.Raft.Core.Membership;

/// <summary>Why the members are not changed. Nothing has happened then.</summary>
internal enum ChangeRefusal
{
    None,

    /// <summary>Only the leader changes members.</summary>
    NotLeader,

    /// <summary>The leader has not committed an entry of its term yet. Until then two majorities could decide a change (B1).</summary>
    NotReady,

    /// <summary>Another change is not committed yet.</summary>
    InProgress,

    /// <summary>The leader is about to hand over.</summary>
    Transferring,

    /// <summary>There is no such member, or it is no learner.</summary>
    UnknownMember,

    /// <summary>Some member has the id, or had it.</summary>
    IdTaken,

    /// <summary>There are as many as there can be.</summary>
    TooMany,

    /// <summary>The group could decide nothing without this voter.</summary>
    LastVoter,

    /// <summary>See <see cref="ProposalRefusal.TooMuchInFlight"/>.</summary>
    TooMuchInFlight,
}
