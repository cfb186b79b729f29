namespace RaftNode.Raft.Host.Retries;

/// <summary>A client that numbers its requests.</summary>
internal sealed class RetrySession(ulong id, long acknowledged = 0, long time = 0)
{
    /// <summary>The memory that a reply takes beside its own bytes, in bytes: so that many short replies count too.</summary>
    private const int OverheadBytes = 100;

    /// <summary>The memory of a session without replies.</summary>
    private const int SessionBytes = 250;

    private readonly SortedDictionary<long, byte[]> _replies = [];

    public ulong Id => id;

    /// <summary>The number up to which the client has acknowledged its replies.</summary>
    public long Acknowledged { get; private set; } = acknowledged;

    /// <summary>The time of the last request, in milliseconds of the log's time.</summary>
    public long Time { get; private set; } = time;

    /// <summary>The replies that are not acknowledged, by the numbers of their requests.</summary>
    public IReadOnlyDictionary<long, byte[]> Replies => _replies;

    /// <summary>The highest sequence number that has run.</summary>
    public long LastSequence { get; private set; } = acknowledged;

    /// <summary>The approximate memory of the session and its replies.</summary>
    public long Bytes { get; private set; } = SessionBytes;

    /// <summary>Returns the memory of the replies to requests above a number, in bytes.</summary>
    public long BytesAbove(long sequence) =>
        _replies.Where(reply => reply.Key > sequence).Sum(reply => (long)reply.Value.Length + OverheadBytes);

    /// <summary>Keeps a reply, and drops the acknowledged ones.</summary>
    public void Record(long sequence, long acknowledged, long time, byte[] reply)
    {
        Time = time;
        if (acknowledged > Acknowledged)
        {
            Acknowledged = acknowledged;
            foreach (var known in _replies.Keys.TakeWhile(known => known <= acknowledged).ToArray())
            {
                Remove(known);
            }
        }

        Remove(sequence);
        Add(sequence, reply);
    }

    public void Add(long sequence, byte[] reply)
    {
        _replies.Add(sequence, reply);
        LastSequence = Math.Max(LastSequence, sequence);
        Bytes += reply.Length + OverheadBytes;
    }

    private void Remove(long sequence)
    {
        if (_replies.Remove(sequence, out var reply))
        {
            Bytes -= reply.Length + OverheadBytes;
        }
    }
}
