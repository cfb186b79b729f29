namespace RaftNode.Raft.Host;

/// <summary>The party that waits for a write to a member's own disk.</summary>
internal enum DiskNeed
{
    /// <summary>The caller, which writes on its own thread unless the disk is slow.</summary>
    Caller,

    /// <summary>Clients. The caller has other work, so it writes on its own thread only if the disk is very fast.</summary>
    Clients,
}
