using RaftNode.Server.Sessions;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Tracking;

/// <summary>
/// Implements the broadcasting mode (BCAST) of client tracking. All keys that change under a prefix in one event loop iteration are sent in
/// one invalidation message.
/// </summary>
internal sealed class Broadcasts
{
    private readonly Dictionary<byte[], Prefix> _prefixes = new(BytesComparer.Instance);
    private readonly List<Prefix> _changed = [];

    /// <summary>Gets the comparer that sorts keys and prefixes in the same order as Redis.</summary>
    public static IComparer<byte[]> Order { get; } = Comparer<byte[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other));

    public int PrefixCount => _prefixes.Count;

    public bool HasChanges => _changed.Count > 0;

    public void Add(TrackingClient client, byte[] name)
    {
        if (!_prefixes.TryGetValue(name, out var prefix))
        {
            _prefixes[name] = prefix = new Prefix();
        }

        prefix.Clients.Add(client);
        client.Prefixes.Add(name);
    }

    public void Remove(TrackingClient client)
    {
        foreach (var name in client.Prefixes)
        {
            var clients = _prefixes[name].Clients;
            clients.Remove(client);
            if (clients.Count == 0)
            {
                _prefixes.Remove(name);
            }
        }
    }

    public void RecordChange(ReadOnlySpan<byte> key, Session? changer)
    {
        foreach (var (name, prefix) in _prefixes)
        {
            if (!key.StartsWith(name))
            {
                continue;
            }

            if (prefix.Changers.Count == 0)
            {
                _changed.Add(prefix);
            }

            // If several clients changed the key, record none of them, so that NOLOOP doesn't hide another client's change.
            var changers = prefix.Changers.GetAlternateLookup<ReadOnlySpan<byte>>();
            changers[key] = changers.TryGetValue(key, out var earlier) && earlier != changer ? null : changer;
        }
    }

    /// <summary>
    /// Queues invalidations for the changed keys. Each client subscribed to a prefix receives only the keys that it has permission to read.
    /// </summary>
    public void Flush()
    {
        foreach (var prefix in _changed)
        {
            byte[][] all = [.. prefix.Changers.Keys.Order(Order)];
            foreach (var client in prefix.Clients)
            {
                var keys = client.Session.IsUnrestricted ? all : Array.FindAll(all, key => client.Session.User.CanRead(key));
                client.Send(client.Options.IsNoLoop ? Array.FindAll(keys, key => prefix.Changers[key] != client.Session) : keys);
            }

            prefix.Changers = new(BytesComparer.Instance);
        }

        _changed.Clear();
    }

    private sealed class Prefix
    {
        public HashSet<TrackingClient> Clients { get; } = [];

        /// <summary>
        /// Gets or sets the changed keys. Each key maps to the client that changed it, or to null if the server or several clients changed
        /// it.
        /// </summary>
        public Dictionary<byte[], Session?> Changers { get; set; } = new(BytesComparer.Instance);
    }
}
