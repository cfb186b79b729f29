namespace RaftNode.Persistence.Aof;

/// <summary>Thrown when the append-only file (AOF) can't be read or written and the server can't continue without it.</summary>
internal sealed class AofException : Exception
{
    public AofException(string message)
        : base(message)
    {
    }

    public AofException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
