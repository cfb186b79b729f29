namespace RaftNode.Raft.Host.Retries;

/// <summary>
/// Deduplicates client requests by storing their replies until the client acknowledges them. A client can resend a request whose outcome is
/// unknown, and the request still takes effect only once (Raft thesis 6.3).
/// </summary>
/// <remarks>
/// The table is replicated through the log. Writes that changed nothing are also recorded, because a delayed duplicate could change
/// something later. Nodes with different memory limits can evict different sessions, which is safe because eviction leaves a tombstone.
/// </remarks>
/// <param name="limits">The per-user limits.</param>
/// <param name="maxBytes">A function that returns the current memory limit for the sessions of all users.</param>
internal sealed class RetryTable(RetryLimits limits, Func<long> maxBytes)
{
    /// <summary>
    /// The placeholder user name for sessions that belong to no user. Only logs and snapshots of release 0.7 and earlier have them.
    /// </summary>
    public const string AnyUser = "";

    /// <summary>The interval between sweeps that expire the sessions of inactive users, in milliseconds.</summary>
    private const long SweepInterval = 60_000;

    private readonly Dictionary<string, UserRetries> _users = new(StringComparer.Ordinal);
    private long _sweepsAt;

    public IReadOnlyDictionary<string, UserRetries> Users => _users;

    /// <summary>Gets the approximate memory usage of all sessions, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Looks up a request, and returns its stored reply if it was already executed.</summary>
    public RetryOutcome Find(string user, ulong session, long sequence, long acknowledged, long time, out byte[]? reply)
    {
        if (user != AnyUser && _users.TryGetValue(AnyUser, out var shared)
            && shared.Find(session, sequence, acknowledged, time, out reply) is var earlier
            and (RetryOutcome.Executed or RetryOutcome.Acknowledged or RetryOutcome.Evicted))
        {
            return earlier;
        }

        reply = null;
        return _users.GetValueOrDefault(user)?.Find(session, sequence, acknowledged, time, out reply) ?? RetryOutcome.New;
    }

    /// <summary>Stores a RESP reply and removes the session's acknowledged replies.</summary>
    public void Record(string user, ulong session, long sequence, long acknowledged, long time, byte[] reply)
    {
        var writer = GetOrAdd(user);
        Bytes -= writer.Bytes;
        writer.Record(session, sequence, acknowledged, time, reply);
        Bytes += writer.Bytes;
        if (time >= _sweepsAt)
        {
            Sweep(time);
        }

        // Evict from the user with the highest memory usage, so that one user can't push out the others. Never evict the current session.
        while (Bytes > maxBytes() && _users.Values.MaxBy(static one => one.Bytes) is { } largest
            && (largest != writer || writer.Sessions.Count > 1))
        {
            Bytes -= largest.Bytes;
            largest.EvictOldest();
            Bytes += largest.Bytes;
        }
    }

    /// <summary>Restores a session from a snapshot as its user's most recently used session.</summary>
    public void Restore(string user, RetrySession session)
    {
        GetOrAdd(user).Restore(session);
        Bytes += session.Bytes;
    }

    /// <summary>Restores a tombstone from a snapshot.</summary>
    public void Restore(string user, ulong session, Tombstone tombstone) => GetOrAdd(user).AddTombstone(session, tombstone);

    public void Clear()
    {
        _users.Clear();
        (Bytes, _sweepsAt) = (0, 0);
    }

    private UserRetries GetOrAdd(string user) => _users.GetValueOrDefault(user) ?? (_users[user] = new UserRetries(limits));

    private void Sweep(long time)
    {
        (Bytes, _sweepsAt) = (0, time + SweepInterval);
        foreach (var (name, user) in _users)
        {
            user.Expire(time);
            Bytes += user.Bytes;
            if (user is { Sessions.Count: 0, Tombstones.Count: 0 })
            {
                _users.Remove(name);
            }
        }
    }
}
