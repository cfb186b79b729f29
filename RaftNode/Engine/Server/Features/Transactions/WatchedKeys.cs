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
/// <param name="events">The source of key events. This class subscribes to it only while a key is being watched.</param>
internal sealed class WatchedKeys(KeyspaceEvents events) : IKeyObserver
{
    private static readonly List<WatchEntry> NoWatches = [];

    private readonly Dictionary<int, Dictionary<byte[], List<WatchEntry>>> _databases = [];
    private readonly Dictionary<Session, List<(int Database, byte[] Key)>> _sessions = [];

    public void Watch(Session session, Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        if (!_databases.TryGetValue(keyspace.Number, out var keys))
        {
            _databases[keyspace.Number] = keys = new Dictionary<byte[], List<WatchEntry>>(BytesComparer.Instance);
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

        watches.Add(new WatchEntry(session) { IsExpired = keyspace.GetPresence(key) == KeyPresence.Expired });
        if (!_sessions.TryGetValue(session, out var watched))
        {
            _sessions[session] = watched = [];
            session.GetState<KeyWatch>().Begin(() => UnwatchAll(session));
            if (_sessions.Count == 1)
            {
                events.Subscribe(this);
            }
        }

        watched.Add((keyspace.Number, name));
    }

    /// <summary>Removes all of a client's watches.</summary>
    private void UnwatchAll(Session session)
    {
        if (!_sessions.Remove(session, out var watched))
        {
            return;
        }

        if (_sessions.Count == 0)
        {
            events.Unsubscribe(this);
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
        foreach (var watch in GetWatches(keyspace, key))
        {
            watch.Session.GetState<KeyWatch>().IsBroken = true;
        }
    }

    /// <summary>
    /// Handles the deletion of an expired key. This counts as a modification for clients that started watching the key before it expired.
    /// </summary>
    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        foreach (var watch in GetWatches(keyspace, key))
        {
            watch.OnReplacing(KeyPresence.Expired, KeyPresence.Missing);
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
            var (before, after) = (keyspace.GetPresence(key), other?.GetPresence(key) ?? KeyPresence.Missing);
            foreach (var watch in watches)
            {
                watch.OnReplacing(before, after);
            }
        }
    }

    /// <summary>Returns whether any key that a client is watching has expired since the client started watching it.</summary>
    public bool HasExpired(Session session, IReadOnlyList<Keyspace> databases) =>
        _sessions.TryGetValue(session, out var watched) && watched.Exists(name =>
            databases[name.Database].GetPresence(name.Key) == KeyPresence.Expired
            && _databases[name.Database][name.Key].Exists(watch => watch.Session == session && !watch.IsExpired));

    private List<WatchEntry> GetWatches(Keyspace keyspace, ReadOnlySpan<byte> key) =>
        _databases.TryGetValue(keyspace.Number, out var keys)
            && keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var watches)
            ? watches
            : NoWatches;

    /// <summary>Represents one client's watch on a key.</summary>
    private sealed class WatchEntry(Session session)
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
        public void OnReplacing(KeyPresence before, KeyPresence after)
        {
            if ((IsExpired || before == KeyPresence.Missing) && after != KeyPresence.Live)
            {
                IsExpired = after == KeyPresence.Expired;
            }
            else
            {
                Session.GetState<KeyWatch>().IsBroken = true;
            }
        }
    }
}
