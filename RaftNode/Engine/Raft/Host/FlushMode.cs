namespace RaftNode.Raft.Host;

/// <summary>Specifies what is waiting for a write to the local log, which determines the thread that performs the write.</summary>
internal enum FlushMode
{
    /// <summary>The caller is waiting. It writes on its own thread unless the disk is slow.</summary>
    Caller,

    /// <summary>
    /// Clients are waiting, but the caller has other work to do. It writes on its own thread only if the disk is very fast.
    /// </summary>
    Clients,
}
