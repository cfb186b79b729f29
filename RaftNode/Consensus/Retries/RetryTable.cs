namespace RaftNode.Consensus.Retries;

/// <summary>
/// The replies to clients that number their requests, kept until the clients acknowledge them. A client that cannot know the outcome of a
/// request sends it again, and the request still has its effect only once (Raft thesis 6.3).
/// </summary>
/// <remarks>
/// The table is part of the replicated data, so its content follows from the log alone. Writes that changed nothing are recorded too:
/// a delayed copy may arrive after the reply, and find something to change by then.
/// </remarks>
internal sealed class RetryTable
{
    /// <summary>More clients than a group serves at a time. Beyond it, the least recently used is forgotten.</summary>
    public const int MaxSessions = 10_000;

    /// <summary>
    /// The memory for all replies. Beyond it the least recently used clients are forgotten, but never the latest. A snapshot has the
    /// replies in one field, which takes several times as much while it is built.
    /// </summary>
    public const long MaxBytes = 64L << 20;

    /// <summary>The unacknowledged replies of one client: far more than any needs, and too little to push out the others.</summary>
    public const long MaxSessionBytes = 16L << 20;

    /// <summary>The silence after which a client repeats no request and is forgotten, in milliseconds of the log's time.</summary>
    public const long ForgottenAfter = 3_600_000;

    private readonly Dictionary<ulong, LinkedListNode<RetrySession>> _sessions = [];

    /// <summary>The sessions, least recently used first.</summary>
    private readonly LinkedList<RetrySession> _byUse = new();
    private long _bytes;

    public int Count => _sessions.Count;

    /// <inheritdoc cref="_byUse"/>
    public IEnumerable<RetrySession> Sessions => _byUse;

    /// <summary>Finds the outcome of a request, and its reply if it was executed.</summary>
    public RetryOutcome Find(ulong session, long sequence, long acknowledged, out byte[]? reply)
    {
        reply = null;
        return !_sessions.TryGetValue(session, out var node) ? RetryOutcome.New
            : sequence <= node.Value.Acknowledged ? RetryOutcome.Acknowledged
            : node.Value.Replies.TryGetValue(sequence, out reply) ? RetryOutcome.Executed
            : node.Value.Bytes < MaxSessionBytes || node.Value.BytesAbove(acknowledged) < MaxSessionBytes ? RetryOutcome.New
            : RetryOutcome.TooMuch;
    }

    /// <summary>Records a RESP reply at a time of the log, and drops the acknowledged ones.</summary>
    public void Record(ulong session, long sequence, long acknowledged, long time, byte[] reply)
    {
        if (_sessions.TryGetValue(session, out var node))
        {
            _byUse.Remove(node);
        }
        else
        {
            node = new LinkedListNode<RetrySession>(new RetrySession(session));
            _sessions.Add(session, node);
        }

        _byUse.AddLast(node);
        _bytes -= node.Value.Bytes;
        node.Value.Record(sequence, acknowledged, time, reply);
        _bytes += node.Value.Bytes;
        Forget(time);
    }

    /// <summary>Adds a session of a snapshot. They come in the order of <see cref="Sessions"/>.</summary>
    public void Restore(RetrySession session)
    {
        _sessions.Add(session.Id, _byUse.AddLast(session));
        _bytes += session.Bytes;
    }

    public void Clear()
    {
        _sessions.Clear();
        _byUse.Clear();
        _bytes = 0;
    }

    private void Forget(long time)
    {
        // The last session is the one that has just been used.
        while (_sessions.Count > 1 && _byUse.First is { } oldest
            && (_sessions.Count > MaxSessions || _bytes > MaxBytes || oldest.Value.Time + ForgottenAfter < time))
        {
            _bytes -= oldest.Value.Bytes;
            _byUse.RemoveFirst();
            _sessions.Remove(oldest.Value.Id);
        }
    }
}

/// <summary>The outcome of a numbered request, as far as it is known.</summary>
internal enum RetryOutcome
{
    /// <summary>The request is unknown, and may be executed.</summary>
    New,

    /// <summary>The request was executed and answered.</summary>
    Executed,

    /// <summary>The client has acknowledged the reply, and still asks again.</summary>
    Acknowledged,

    /// <summary>Too many bytes of the client's replies are not acknowledged.</summary>
    TooMuch,
}
