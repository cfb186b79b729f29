using RaftNode.Commands;
using RaftNode.Server.Data;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Tracking;

/// <summary>
/// Notes the keys that clients read, and invalidates them when the store changes them. It observes the store only while it has a cache.
/// https://redis.io/docs/latest/develop/reference/client-side-caching/
/// </summary>
internal sealed class KeyTracking(KeyspaceEvents news, SessionTable sessions, Outputs outputs) : IKeyObserver
{
    /// <summary>The keys by which the table shrinks in one turn of a round. The turns of a round then take a few milliseconds.</summary>
    private const int ShrinkSteps = 100;

    private readonly Invalidations _invalidations = new(sessions, outputs);
    private readonly Broadcasts _broadcasts = new();
    private readonly Dictionary<Session, TrackingClient> _clients = [];
    private readonly Dictionary<IKeyCache, long> _ownerIds = [];
    private readonly List<KeyPosition> _positions = [];

    /// <summary>Whether all caches were just emptied. FLUSHALL clears each database, and is reported once.</summary>
    private bool _isEmptied;
    private bool _hasScriptRead;

    /// <summary>Whether there is a cache. Requests skip tracking while there is none.</summary>
    public bool IsOn { get; private set; }

    public TrackingTable Table { get; } = new();

    public int ClientCount => _clients.Count;

    public int PrefixCount => _broadcasts.PrefixCount;

    /// <summary>Whether <see cref="Flush"/> has work.</summary>
    public bool HasMore => _invalidations.AreWaiting || (IsOn && (_isEmptied || _broadcasts.HasChanges || Table.HasExcess));

    /// <summary>Returns the tracking state of a client, or null if it does not track.</summary>
    public TrackingClient? Find(Session session) => _clients.GetValueOrDefault(session);

    /// <summary>Whether any client's invalidations go to a connection.</summary>
    public bool SendsTo(Session session) =>
        Find(session) is { Options.Redirect: 0 } || _clients.Values.Any(client => client.Options.Redirect == session.Id);

    /// <summary>Turns a client's tracking on, or changes its options.</summary>
    public void Start(Session session, TrackingOptions options)
    {
        var client = _clients[session] = Find(session) ?? new TrackingClient(session, _invalidations);
        client.Options = options;
        client.IsRedirectBroken = false;
        client.SharedCache = CacheOf(options.Redirect);
        foreach (var prefix in options is { IsBroadcast: true, Prefixes.Count: 0 } ? [[]] : options.Prefixes)
        {
            _broadcasts.Add(client, prefix);
        }

        Table.Add(client);
        ObserveIfNeeded();
    }

    public void Stop(Session session)
    {
        if (_clients.Remove(session, out var client))
        {
            _broadcasts.Remove(client);
            Remove(client);
        }
    }

    /// <summary>Adds a cache that takes the reads of clients which redirect to its owner. It outlives all their connections.</summary>
    public void Add(IKeyCache cache, Session owner)
    {
        _ownerIds[cache] = owner.Id;
        Table.Add(cache);
        ObserveIfNeeded();
    }

    public void Remove(IKeyCache cache)
    {
        _ownerIds.Remove(cache);
        Table.Remove(cache);
        ObserveIfNeeded();
    }

    /// <summary>Returns the added cache of the client with an ID, or null.</summary>
    public IKeyCache? CacheOf(long ownerId) => _ownerIds.FirstOrDefault(owned => owned.Value == ownerId).Key;

    /// <summary>Tracks the keys of an executed read. A script that has read anything also counts as a read of its declared keys.</summary>
    public void NoteExecuted(Session session, Command command, in RespRequest request, bool isInScript)
    {
        _isEmptied = false;
        var isRead = IsScript(command) ? _hasScriptRead : command.Flags.Has(CommandFlags.ReadOnly);
        _hasScriptRead = isInScript && (_hasScriptRead || isRead);
        if (isRead && Find(session) is { TracksRead: true } client)
        {
            foreach (var key in KeysOf(command, request))
            {
                Table.Track(client.SharedCache ?? client, request[key.Position]);
            }
        }
    }

    /// <summary>Tracks the keys of requests that the leader executes for this follower's client.</summary>
    /// <returns>The action to run behind the reply, or null.</returns>
    public Action? NoteForwarded(Session session, CommandTable commands, IReadOnlyList<RespRequest> requests)
    {
        if (Find(session) is not { SharedCache: null } client)
        {
            return null;
        }

        _isEmptied = false;
        var keys = new List<byte[]>();
        foreach (var request in requests)
        {
            var command = commands.Find(request)!;
            foreach (var key in KeysOf(command, request))
            {
                keys.Add(request[key.Position].ToArray());
                NoteForwarded(client, command, keys[^1]);
            }
        }

        return () =>
        {
            client.Send(client.Forwarded.Remove(keys));
            Deliver();
        };
    }

    /// <summary>Writes the waiting invalidations. No command may be running.</summary>
    public void Deliver()
    {
        if (_invalidations.AreWaiting)
        {
            _invalidations.Deliver();
        }
    }

    /// <summary>Delivers the invalidations of a request, and ends the effect of CLIENT CACHING unless the request has to wait.</summary>
    public void EndRequest(Session session)
    {
        Deliver();
        if (session is { Transaction: null } and ({ IsWaiting: false } or { Blocked: not null })
            && Find(session) is { HasOpted: true } client
            && !session.LastCommand.StartsWith("client|", StringComparison.Ordinal))
        {
            client.HasOpted = false;
        }
    }

    /// <summary>Writes all that a round has left, before its replies are held or sent.</summary>
    public void Flush()
    {
        if (HasMore)
        {
            _isEmptied = false;
            Table.Shrink(ShrinkSteps);
            _broadcasts.Flush();
            Deliver();
        }
    }

    public void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer)
    {
        Table.Invalidate(key, changer as Session);
        _broadcasts.NoteChange(key, changer as Session);
    }

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key) => Changed(keyspace, key, changer: null);

    public void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key) => Table.Invalidate(key, changer: null);

    public void Changed(Keyspace keyspace, Keyspace? becomes)
    {
        if (!_isEmptied)
        {
            _isEmptied = true;
            Table.InvalidateAll();
        }
    }

    private static bool IsScript(Command command) => ReferenceEquals(command.Group, CommandGroup.Scripting);

    private void NoteForwarded(TrackingClient client, Command command, byte[] key)
    {
        var isRead = command.Flags.Has(CommandFlags.ReadOnly);
        client.Forwarded.Add(key);
        if (!isRead && !client.Options.IsNoLoop
            && (Table.Has(client, key) || client.Prefixes.Any(prefix => key.AsSpan().StartsWith(prefix))))
        {
            // The log brings the write later than the reply does, and a client expects to read its own write at once.
            client.Forwarded.Outdate([key]);
        }

        if (client.TracksRead && (isRead || IsScript(command)))
        {
            Table.Track(client, key);
        }
    }

    private List<KeyPosition> KeysOf(Command command, in RespRequest request)
    {
        _positions.Clear();
        if (command.Flags.Has(CommandFlags.PubSub) || command.Group == CommandGroup.Transactions
            || !command.Keys.TryFind(request, _positions))
        {
            _positions.Clear();
        }

        return _positions;
    }

    private void ObserveIfNeeded()
    {
        news.Unfollow(this);
        IsOn = Table.CacheCount > 0;
        if (IsOn)
        {
            news.Follow(this);
        }
    }
}
