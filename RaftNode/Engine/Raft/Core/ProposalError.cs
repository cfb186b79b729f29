namespace RaftNode.Raft.Core;

/// <summary>Specifies why a proposal was rejected. A rejected proposal isn't added to the log and has no effect.</summary>
internal enum ProposalError
{
    None,

    /// <summary>This node isn't the leader.</summary>
    NotLeader,

    /// <summary>A leadership transfer is in progress, and new entries would delay it.</summary>
    Transferring,

    /// <summary>The total size of the uncommitted entries would exceed <see cref="RaftSettings.UncommittedBytes"/>.</summary>
    TooMuchInFlight,
}
