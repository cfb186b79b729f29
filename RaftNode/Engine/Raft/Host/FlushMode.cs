namespace RaftNode.Raft.Host;

/// <summary>Specifies what is waiting for a write to the local log, which determines the thread that performs the write.</summary>
internal enum FlushMode
{
    /// <summary>
    /// The calling thread is waiting for the write, so it performs the write itself unless the write is large or the disk is slow.
    /// </summary>
    Caller,

    /// <summary>
    /// Clients are waiting for the write, but the calling thread has other work to do. It performs the write itself only if the disk is
    /// very fast.
    /// </summary>
    Clients,
}
