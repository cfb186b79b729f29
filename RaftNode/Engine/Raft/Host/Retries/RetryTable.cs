namespace RaftNode.Raft.Host.Retries;

/// <summary>
/// The replies to numbered requests, kept until clients acknowledge them. A client can resend a request whose outcome it doesn't know,
/// and the request still takes effect only once (Raft thesis 6.3).
/// </summary>
/// <remarks>
/// The table is replicated through the log. Writes that changed nothing are recorded too, because a delayed copy may find something to
/// change. Nodes with different memory limits may evict different sessions, which is safe because eviction leaves a tombstone.
/// </remarks>
/// <param name="limits">The limits per user.</param>
/// <param name="maxBytes">Returns the current limit on the memory of all users' sessions.</param>
internal sealed class RetryTable(RetryLimits limits, Func<long> maxBytes)
{
    /// <summary>The owner of sessions that were recorded while the group had nodes older than protocol version 4.</summary>
    public const string AnyUser = "";

    /// <summary>The interval for expiring the sessions of users that no longer write, in milliseconds.</summary>
    private const long SweepInterval = 60_000;

    private readonly Dictionary<string, UserRetries> _users = new(StringComparer.Ordinal);
    private long _sweepsAt;

    public IReadOnlyDictionary<string, UserRetries> Users => _users;

    /// <summary>The approximate memory of all sessions.</summary>
    public long Bytes { get; private set; }

    /// <summary>Looks up a request, and returns its reply if it has run.</summary>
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

    /// <summary>Records a RESP reply, and drops the session's acknowledged replies.</summary>
    public void Record(string user, ulong session, long sequence, long acknowledged, long time, byte[] reply)
    {
        var writer = Of(user);
        Bytes -= writer.Bytes;
        writer.Record(session, sequence, acknowledged, time, reply);
        Bytes += writer.Bytes;
        if (time >= _sweepsAt)
        {
            Sweep(time);
        }

        // Evict from the user that uses the most memory, so one user can't evict the others. Never evict the current session.
        while (Bytes > maxBytes() && _users.Values.MaxBy(static one => one.Bytes) is { } largest
            && (largest != writer || writer.Sessions.Count > 1))
        {
            Bytes -= largest.Bytes;
            largest.EvictOldest();
            Bytes += largest.Bytes;
        }
    }

    /// <summary>Adds a session from a snapshot, as its user's most recently used one.</summary>
    public void Restore(string user, RetrySession session)
    {
        Of(user).Restore(session);
        Bytes += session.Bytes;
    }

    /// <summary>Adds a tombstone from a snapshot.</summary>
    public void Restore(string user, ulong session, Tombstone tombstone) => Of(user).AddTombstone(session, tombstone);

    public void Clear()
    {
        _users.Clear();
        (Bytes, _sweepsAt) = (0, 0);
    }

    private UserRetries Of(string user) => _users.GetValueOrDefault(user) ?? (_users[user] = new UserRetries(limits));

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
