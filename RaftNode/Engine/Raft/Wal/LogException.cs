namespace RaftNode.Raft.Wal;

/// <summary>
/// The log of consensus cannot be used, and this member must not take part with it. The message says what is wrong and what helps.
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
