namespace RaftNode.Raft.Host.Retries;

/// <summary>Holds the deduplication state of one client, which assigns sequence numbers to its requests.</summary>
internal sealed class RetrySession(ulong id, long acknowledged = 0, long time = 0)
{
    /// <summary>
    /// The estimated memory overhead of each stored reply, in bytes. Including it ensures that many small replies also count toward the
    /// limit.
    /// </summary>
    private const int OverheadBytes = 100;

    /// <summary>The estimated size of a session that has no stored replies, in bytes.</summary>
    private const int SessionBytes = 250;

    private readonly SortedDictionary<long, byte[]> _replies = [];

    public ulong Id => id;

    /// <summary>Gets the sequence number up to which the client has acknowledged its replies.</summary>
    public long Acknowledged { get; private set; } = acknowledged;

    /// <summary>Gets the log timestamp of the last request, in milliseconds.</summary>
    public long Time { get; private set; } = time;

    /// <summary>Gets the unacknowledged replies, keyed by request sequence number.</summary>
    public IReadOnlyDictionary<long, byte[]> Replies => _replies;

    /// <summary>Gets the highest sequence number that has been executed.</summary>
    public long LastSequence { get; private set; } = acknowledged;

    /// <summary>Gets the approximate memory usage of the session and its replies, in bytes.</summary>
    public long Bytes { get; private set; } = SessionBytes;

    /// <summary>Returns the approximate size of the replies with a sequence number greater than the specified one, in bytes.</summary>
    public long BytesAbove(long sequence) =>
        _replies.Where(reply => reply.Key > sequence).Sum(reply => (long)reply.Value.Length + OverheadBytes);

    /// <summary>Stores a reply and removes the replies that the client has acknowledged.</summary>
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
