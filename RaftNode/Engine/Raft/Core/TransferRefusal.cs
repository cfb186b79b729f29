namespace RaftNode.Raft.Core;

/// <summary>Why the leadership is not handed over. Nothing has happened then.</summary>
internal enum TransferRefusal
{
    None,

    /// <summary>Only the leader hands over.</summary>
    NotLeader,

    /// <summary>The target is this member itself, a learner, or no member.</summary>
    NoOtherVoter,

    /// <summary>Another transfer is under way.</summary>
    InProgress,
}
