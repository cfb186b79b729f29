namespace RaftNode.Raft.Wal;

/// <summary>
/// Thrown when the WAL is unusable and the node must not use it to participate in the Raft group. The message describes the problem and how
/// to fix it.
/// </summary>
internal sealed class LogException : Exception
{
    public LogException(string message)
        : base(message)
    {
    }

    public LogException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
