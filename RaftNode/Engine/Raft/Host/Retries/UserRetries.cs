namespace RaftNode.Raft.Host.Retries;

/// <summary>Records the highest sequence number and the last write time of an evicted session.</summary>
internal readonly record struct Tombstone(long Sequence, long Time);

/// <summary>
/// Holds the deduplication sessions of one ACL user. An evicted session leaves a tombstone, so that a late retry isn't executed twice.
/// </summary>
internal sealed class UserRetries(RetryLimits limits)
{
    private readonly Dictionary<ulong, LinkedListNode<RetrySession>> _sessions = [];
    private readonly LinkedList<RetrySession> _byUse = new();
    private readonly Dictionary<ulong, Tombstone> _tombstones = [];

    /// <summary>
    /// The session IDs of the tombstones, oldest first. An item's priority is stale if its session was evicted again later.
    /// </summary>
    private readonly PriorityQueue<ulong, long> _tombstonesByAge = new();

    /// <summary>Gets the sessions, least recently used first.</summary>
    public IReadOnlyCollection<RetrySession> Sessions => _byUse;

    public IReadOnlyDictionary<ulong, Tombstone> Tombstones => _tombstones;

    /// <summary>Gets the approximate memory usage of <see cref="Sessions"/>, in bytes.</summary>
    public long Bytes { get; private set; }

    public RetryOutcome Find(ulong id, long sequence, long acknowledged, long time, out byte[]? reply)
    {
        reply = null;
        var session = _sessions.GetValueOrDefault(id)?.Value;
        if (session is not null && (sequence <= session.Acknowledged || session.Replies.TryGetValue(sequence, out reply)))
        {
            return reply is null ? RetryOutcome.Acknowledged : RetryOutcome.Executed;
        }

        var wasEvicted = _tombstones.TryGetValue(id, out var tombstone);
        return wasEvicted && sequence <= tombstone.Sequence ? RetryOutcome.Evicted
            : session is null ? (wasEvicted || HasRoom(time) ? RetryOutcome.New : RetryOutcome.TooManySessions)
            : session.Bytes < RetryLimits.MaxSessionBytes || session.BytesAbove(acknowledged) < RetryLimits.MaxSessionBytes
                ? RetryOutcome.New
                : RetryOutcome.TooManyBytes;
    }

    public void Record(ulong id, long sequence, long acknowledged, long time, byte[] reply)
    {
        if (_sessions.TryGetValue(id, out var node))
        {
            _byUse.Remove(node);
            Bytes -= node.Value.Bytes;
        }
        else
        {
            _sessions.Add(id, node = new LinkedListNode<RetrySession>(new RetrySession(id)));
        }

        _byUse.AddLast(node);
        node.Value.Record(sequence, acknowledged, time, reply);
        Bytes += node.Value.Bytes;
        Expire(time);
    }

    /// <summary>Restores a session from a snapshot as the most recently used session.</summary>
    public void Restore(RetrySession session)
    {
        _sessions.Add(session.Id, _byUse.AddLast(session));
        Bytes += session.Bytes;
    }

    public void AddTombstone(ulong id, Tombstone tombstone)
    {
        if (_tombstones.TryGetValue(id, out var earlier))
        {
            _tombstones[id] = new Tombstone(Math.Max(earlier.Sequence, tombstone.Sequence), Math.Max(earlier.Time, tombstone.Time));
            return;
        }

        _tombstones.Add(id, tombstone);
        _tombstonesByAge.Enqueue(id, tombstone.Time);
    }

    /// <summary>Replaces the least recently used session with a tombstone.</summary>
    public void EvictOldest()
    {
        var session = _byUse.First!.Value;
        _byUse.RemoveFirst();
        _sessions.Remove(session.Id);
        Bytes -= session.Bytes;
        AddTombstone(session.Id, new Tombstone(session.LastSequence, session.Time));
    }

    /// <summary>Enforces the limits on the number and age of sessions and tombstones.</summary>
    public void Expire(long time)
    {
        while (_byUse.First is { } oldest && (_byUse.Count > limits.SessionsPerUser || oldest.Value.Time + RetryLimits.IdleTime < time))
        {
            EvictOldest();
        }

        while (_tombstonesByAge.TryPeek(out var id, out var usedAt)
            && usedAt + (_tombstones.Count < limits.OldTombstonesPerUser ? RetryLimits.TombstoneTime : RetryLimits.RetryWindow) < time)
        {
            _tombstonesByAge.Dequeue();
            if (_tombstones[id].Time is var latest && latest > usedAt)
            {
                _tombstonesByAge.Enqueue(id, latest);
            }
            else
            {
                _tombstones.Remove(id);
            }
        }
    }

    /// <summary>
    /// Determines whether another session can be added without discarding a tombstone that is still within the retry window.
    /// </summary>
    private bool HasRoom(long time) =>
        _tombstones.Count < limits.TombstonesPerUser
        || (_tombstonesByAge.TryPeek(out _, out var usedAt) && usedAt + RetryLimits.RetryWindow < time);
}
