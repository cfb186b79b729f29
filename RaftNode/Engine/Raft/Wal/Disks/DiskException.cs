namespace RaftNode.Raft.Wal.Disks;

/// <summary>A disk operation failed. The message has the system's reason.</summary>
internal sealed class DiskException : IOException
{
    public DiskException(string message, bool isFull)
        : base(message) => IsFull = isFull;

    public DiskException(string message, Exception cause)
        : base(message, cause)
    {
    }

    /// <summary>Whether the disk was full, which an operator can mend.</summary>
    public bool IsFull { get; }
}
