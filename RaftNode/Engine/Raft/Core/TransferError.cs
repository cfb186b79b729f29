namespace RaftNode.Raft.Core;

/// <summary>Specifies why a leadership transfer request was rejected. A rejected request has no effect.</summary>
internal enum TransferError
{
    None,

    /// <summary>This node isn't the leader.</summary>
    NotLeader,

    /// <summary>The target is this node, a learner, or a node that isn't in the group.</summary>
    InvalidTarget,

    /// <summary>Another leadership transfer is in progress.</summary>
    InProgress,
}
