namespace RaftNode.Raft.Host;

/// <summary>Specifies the state of a server's membership in a Raft group.</summary>
internal enum RaftPhase
{
    /// <summary>The server hasn't created or joined a Raft group yet.</summary>
    None,

    /// <summary>The server has asked to join a Raft group.</summary>
    Joining,

    /// <summary>
    /// The server belongs to a Raft group but can't serve data yet, because it is loading a snapshot or waiting for disk space.
    /// </summary>
    Loading,

    /// <summary>The server is a running node of a Raft group.</summary>
    Up,

    /// <summary>The server was removed from its Raft group. Its node ID is never reused.</summary>
    Removed,
}
