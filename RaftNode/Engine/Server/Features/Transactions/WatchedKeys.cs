using RaftNode.Commands;
using RaftNode.Server.Data;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Features.Transactions;

/// <summary>
/// Tracks the keys that clients are watching, so that EXEC runs only if those keys are unchanged. See
/// https://redis.io/docs/latest/commands/watch/
/// </summary>
/// <param name="news">The source of key events. This class subscribes to it only while a key is being watched.</param>
internal sealed class WatchedKeys(KeyspaceEvents news) : IKeyObserver
{
    private static readonly List<Mark> NoMarks = [];

    private readonly Dictionary<int, Dictionary<byte[], List<Mark>>> _databases = [];
    private readonly Dictionary<Session, List<(int Database, byte[] Key)>> _sessions = [];

    public void Watch(Session session, Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        if (!_databases.TryGetValue(keyspace.Number, out var keys))
        {
            _databases[keyspace.Number] = keys = new Dictionary<byte[], List<Mark>>(BytesComparer.Instance);
        }

        var name = key.ToArray();
        if (!keys.TryGetValue(name, out var watches))
        {
            keys[name] = watches = [];
        }

        if (watches.Exists(watch => watch.Session == session))
        {
            return;
        }

        watches.Add(new Mark(session) { IsExpired = keyspace.PresenceOf(key) == KeyPresence.Expired });
        if (!_sessions.TryGetValue(session, out var watched))
        {
            _sessions[session] = watched = [];
            session.Kept<KeyWatch>().Begin(() => Forget(session));
            if (_sessions.Count == 1)
            {
                news.Follow(this);
            }
        }

        watched.Add((keyspace.Number, name));
    }

    /// <summary>Removes all of a client's watches.</summary>
    private void Forget(Session session)
    {
        if (!_sessions.Remove(session, out var watched))
        {
            return;
        }

        if (_sessions.Count == 0)
        {
            news.Unfollow(this);
        }

        foreach (var (database, key) in watched)
        {
            var watches = _databases[database][key];
            watches.RemoveAll(watch => watch.Session == session);
            if (watches.Count == 0)
            {
                _databases[database].Remove(key);
            }
        }
    }

    /// <summary>Marks the clients that are watching a modified key, so that their next EXEC fails.</summary>
    public void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer)
    {
        foreach (var watch in MarksOf(keyspace, key))
        {
            watch.Session.Kept<KeyWatch>().IsBroken = true;
        }
    }

    /// <summary>
    /// Handles the deletion of an expired key. This counts as a modification for clients that started watching the key before it expired.
    /// </summary>
    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        foreach (var watch in MarksOf(keyspace, key))
        {
            watch.Become(KeyPresence.Expired, KeyPresence.Missing);
        }
    }

    /// <summary>
    /// Handles a database that is about to be flushed or swapped. A watched key counts as modified if it exists in either database.
    /// </summary>
    public void Changed(Keyspace keyspace, Keyspace? other)
    {
        if (!_databases.TryGetValue(keyspace.Number, out var keys))
        {
            return;
        }

        foreach (var (key, watches) in keys)
        {
            var (before, after) = (keyspace.PresenceOf(key), other?.PresenceOf(key) ?? KeyPresence.Missing);
            foreach (var watch in watches)
            {
                watch.Become(before, after);
            }
        }
    }

    /// <summary>Returns whether any key that a client is watching has expired since the client started watching it.</summary>
    public bool HasExpired(Session session, IReadOnlyList<Keyspace> databases) =>
        _sessions.TryGetValue(session, out var watched) && watched.Exists(name =>
            databases[name.Database].PresenceOf(name.Key) == KeyPresence.Expired
            && _databases[name.Database][name.Key].Exists(watch => watch.Session == session && !watch.IsExpired));

    private List<Mark> MarksOf(Keyspace keyspace, ReadOnlySpan<byte> key) =>
        _databases.TryGetValue(keyspace.Number, out var keys)
            && keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var watches)
            ? watches
            : NoMarks;

    /// <summary>Represents one client's watch on a key.</summary>
    private sealed class Mark(Session session)
    {
        public Session Session { get; } = session;

        /// <summary>
        /// Gets or sets whether the key had already expired, but hadn't been deleted, when it was watched. Such a key is treated as
        /// missing.
        /// </summary>
        public bool IsExpired { get; set; }

        /// <summary>
        /// Handles a key that is about to be removed or replaced without a write command. The watch is invalidated unless the key is
        /// logically missing both before and after.
        /// </summary>
        public void Become(KeyPresence before, KeyPresence after)
        {
            if ((IsExpired || before == KeyPresence.Missing) && after != KeyPresence.Live)
            {
                IsExpired = after == KeyPresence.Expired;
            }
            else
            {
                Session.Kept<KeyWatch>().IsBroken = true;
            }
        }
    }
}
