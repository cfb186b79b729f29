namespace RaftNode.Raft.Wal.Disks;

/// <summary>Thrown when a disk operation fails. The message includes the error from the operating system.</summary>
internal sealed class DiskException : IOException
{
    public DiskException(string message, bool isFull)
        : base(message) => IsFull = isFull;

    public DiskException(string message, Exception cause)
        : base(message, cause)
    {
    }

    /// <summary>Gets a value indicating whether the operation failed because the disk is full.</summary>
    public bool IsFull { get; }
}
