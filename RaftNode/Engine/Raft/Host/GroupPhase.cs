namespace RaftNode.Raft.Host;

/// <summary>The phases of a server's membership in a group.</summary>
internal enum GroupPhase
{
    /// <summary>The server has no group yet.</summary>
    None,

    /// <summary>The server has asked to become a member.</summary>
    Joining,

    /// <summary>The server is a member, and its data is not there yet: a snapshot or entries are being executed.</summary>
    Loading,

    /// <summary>The server is a member.</summary>
    Up,

    /// <summary>The server was a member. Its id is never used again.</summary>
    Removed,
}
