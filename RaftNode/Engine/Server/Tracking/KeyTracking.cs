using RaftNode.Commands;
using RaftNode.Server.Data;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Tracking;

/// <summary>
/// Implements client-side caching: tracks the keys that clients read and sends invalidations when they change. The store is observed only
/// while at least one cache is registered. See https://redis.io/docs/latest/develop/reference/client-side-caching/.
/// </summary>
internal sealed class KeyTracking(KeyspaceEvents events, SessionTable sessions, OutputBuffers outputs) : IKeyObserver
{
    /// <summary>
    /// The maximum number of keys that one flush removes from the tracking table. This limits the work per event loop iteration to a few
    /// milliseconds.
    /// </summary>
    private const int ShrinkSteps = 100;

    private readonly Invalidations _invalidations = new(sessions, outputs);
    private readonly Broadcasts _broadcasts = new();
    private readonly Dictionary<Session, TrackingClient> _clients = [];
    private readonly Dictionary<IKeyCache, long> _ownerIds = [];
    private readonly List<KeyPosition> _positions = [];

    /// <summary>
    /// Whether all caches have just been invalidated. FLUSHALL clears each database separately but must send only one invalidation.
    /// </summary>
    private bool _isAllInvalidated;
    private bool _hasScriptRead;

    /// <summary>Gets a value indicating whether any cache is registered. If not, requests skip tracking.</summary>
    public bool IsEnabled { get; private set; }

    public TrackingTable Table { get; } = new();

    public int ClientCount => _clients.Count;

    public int PrefixCount => _broadcasts.PrefixCount;

    /// <summary>Gets a value indicating whether <see cref="Flush"/> has work to do.</summary>
    public bool HasMore => _invalidations.AreWaiting || (IsEnabled && (_isAllInvalidated || _broadcasts.HasChanges || Table.HasExcess));

    /// <summary>Returns the tracking state of a client, or null if the client hasn't enabled tracking.</summary>
    public TrackingClient? Find(Session session) => _clients.GetValueOrDefault(session);

    /// <summary>Returns whether the specified connection receives invalidations, either its own or redirected ones.</summary>
    public bool SendsTo(Session session) =>
        Find(session) is { Options.Redirect: 0 } || _clients.Values.Any(client => client.Options.Redirect == session.Id);

    /// <summary>Enables tracking for a client or changes its tracking options.</summary>
    public void Start(Session session, TrackingOptions options)
    {
        var client = _clients[session] = Find(session) ?? new TrackingClient(session, _invalidations);
        client.Options = options;
        client.IsRedirectBroken = false;
        client.SharedCache = FindCache(options.Redirect);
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

    /// <summary>
    /// Registers a shared cache that tracks the reads of all clients that redirect to its owner. The cache outlives their connections.
    /// </summary>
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

    /// <summary>Returns the shared cache that is owned by the client with the specified ID, or null if there is none.</summary>
    public IKeyCache? FindCache(long ownerId) => _ownerIds.FirstOrDefault(owned => owned.Value == ownerId).Key;

    /// <summary>
    /// Tracks the keys of an executed read command. A script that performed any read also counts as a read of its declared keys.
    /// </summary>
    public void TrackExecuted(Session session, Command command, in RespRequest request, bool isInScript)
    {
        _isAllInvalidated = false;
        var isRead = IsScript(command) ? _hasScriptRead : command.Flags.Has(CommandFlags.ReadOnly);
        _hasScriptRead = isInScript && (_hasScriptRead || isRead);
        if (isRead && Find(session) is { TracksRead: true } client)
        {
            foreach (var key in GetKeys(command, request))
            {
                Table.Track(client.SharedCache ?? client, request[key.Position]);
            }
        }
    }

    /// <summary>Tracks the keys of requests that this follower forwards to the leader.</summary>
    /// <returns>An action to run after the reply is written, or null if none is needed.</returns>
    public Action? TrackForwarded(Session session, CommandTable commands, IReadOnlyList<RespRequest> requests)
    {
        if (Find(session) is not { SharedCache: null } client)
        {
            return null;
        }

        _isAllInvalidated = false;
        var keys = new List<byte[]>();
        foreach (var request in requests)
        {
            var command = commands.Find(request)!;
            foreach (var key in GetKeys(command, request))
            {
                keys.Add(request[key.Position].ToArray());
                TrackForwarded(client, command, keys[^1]);
            }
        }

        return () =>
        {
            client.Send(client.Forwarded.Remove(keys));
            Deliver();
        };
    }

    /// <summary>Writes the queued invalidation messages. Don't call this method while a command is running.</summary>
    public void Deliver()
    {
        if (_invalidations.AreWaiting)
        {
            _invalidations.Deliver();
        }
    }

    /// <summary>
    /// Delivers the invalidations caused by a request and resets the CLIENT CACHING flag. The flag is kept if a transaction is open, the
    /// request is delayed or the request is a CLIENT subcommand.
    /// </summary>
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

    /// <summary>Writes the remaining invalidations of an event loop iteration, before its replies are held or sent.</summary>
    public void Flush()
    {
        if (HasMore)
        {
            _isAllInvalidated = false;
            Table.Shrink(ShrinkSteps);
            _broadcasts.Flush();
            Deliver();
        }
    }

    public void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer)
    {
        Table.Invalidate(key, changer as Session);
        _broadcasts.RecordChange(key, changer as Session);
    }

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key) => Changed(keyspace, key, changer: null);

    public void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key) => Table.Invalidate(key, changer: null);

    public void Changed(Keyspace keyspace, Keyspace? replacement)
    {
        if (!_isAllInvalidated)
        {
            _isAllInvalidated = true;
            Table.InvalidateAll();
        }
    }

    private static bool IsScript(Command command) => ReferenceEquals(command.Group, CommandGroup.Scripting);

    private void TrackForwarded(TrackingClient client, Command command, byte[] key)
    {
        var isRead = command.Flags.Has(CommandFlags.ReadOnly);
        client.Forwarded.Add(key);
        if (!isRead && !client.Options.IsNoLoop
            && (Table.Contains(client, key) || client.Prefixes.Any(prefix => key.AsSpan().StartsWith(prefix))))
        {
            // Invalidate the key right after the reply. The write reaches this follower's log later, but the client expects to read its own
            // write immediately.
            client.Forwarded.MarkStale([key]);
        }

        if (client.TracksRead && (isRead || IsScript(command)))
        {
            Table.Track(client, key);
        }
    }

    private List<KeyPosition> GetKeys(Command command, in RespRequest request)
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
        events.Unsubscribe(this);
        IsEnabled = Table.CacheCount > 0;
        if (IsEnabled)
        {
            events.Subscribe(this);
        }
    }
}
