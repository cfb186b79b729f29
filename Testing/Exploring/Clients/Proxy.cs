using System.Collections.Concurrent;
using System.Reflection;
using RaftNode.Network;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>
/// Connects the clients of one run to the server. It has no thread, and moves bytes only when the scheduler calls it. Other
/// threads can only add clients, report their calls, and wake the scheduler.
/// </summary>
/// <param name="server">An empty server.</param>
/// <param name="pool">The tracker for the exploration's thread pool work items.</param>
/// <param name="traced">The assembly of the scenario if call sites are recorded; otherwise, null.</param>
internal sealed class Proxy(SteppedServer server, PoolWork pool, Assembly? traced) : IDisposable
{
    /// <summary>The maximum number of clients in a run.</summary>
    private const int MaxClients = 64;

    /// <summary>The maximum number of held commands per connection. Reading pauses at this limit.</summary>
    private const int MaxHeld = 10_000;

    private readonly IPoller _poller = INetwork.Default.CreatePoller();
    private readonly (int Token, Readiness Readiness)[] _ready = new (int, Readiness)[MaxClients];
    private readonly ConcurrentQueue<Client> _added = [];
    private readonly Dictionary<int, object> _byToken = [];
    private readonly Lock _gate = new();
    private List<Connection> _connections = [];
    private int _lastToken;
    private volatile Client[] _created = [];
    private volatile Actor? _preparing;
    private VirtualClock? _clock;
    private int _signals;
    private volatile bool _isWoken;
    private bool _isDisposed;

    public PoolWork Pool => pool;

    public CallGate Gate { get; } = new();

    public VirtualClock Clock => _clock ?? LazyInitializer.EnsureInitialized(ref _clock, () => new(server, SignalAndWake));

    public List<Client> Clients { get; } = [];

    /// <summary>Gets the actors that represent message handlers, in the order of their clients.</summary>
    public IReadOnlyList<Actor> Handlers { get; private set; } = [];

    public IEnumerable<Connection> Connections => _connections;

    /// <summary>Gets or sets the most recently scheduled actor, or null outside the race. Commands are held only during the race.</summary>
    public Actor? Resumed { get; set => (field, _preparing) = (value, null); }

    /// <summary>Gets a counter of calls, commands, accesses, and timers. The scheduler uses it to detect activity.</summary>
    public int Signals => Volatile.Read(ref _signals);

    /// <summary>Gets a counter of socket events.</summary>
    public int Traffic { get; private set; }

    /// <summary>Starts serving a client, and closes it when the run ends.</summary>
    /// <exception cref="InvalidOperationException">The run has ended, or has too many clients.</exception>
    public void Add(Client client)
    {
        lock (_gate)
        {
            if (_isDisposed || _created.Length == MaxClients)
            {
                client.Dispose();
                throw _isDisposed
                    ? new RunEndedException()
                    : new InvalidOperationException($"A run can have at most {MaxClients} connection strings.");
            }

            ClientHooks.Add(client);
            _created = [.. _created, client];
            _added.Enqueue(client);
        }

        Wake();
    }

    /// <summary>Interrupts the current or the next wait.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            if (!_isDisposed && !_isWoken)
            {
                _isWoken = true;
                _poller.Wake();
            }
        }
    }

    /// <summary>Increments <see cref="Signals"/>.</summary>
    public void Signal() => Interlocked.Increment(ref _signals);

    public void SignalAndWake()
    {
        Signal();
        Wake();
    }

    /// <summary>Returns the line of the user's code that is making a call, or null if call sites aren't recorded.</summary>
    public string? FindSite(Actor? actor) => traced is null ? null : CallSite.Find(actor, traced);

    /// <summary>Records that an actor is creating a command. StackExchange.Redis 2 reports a batch in no other way.</summary>
    public void OnPreparing(Actor actor)
    {
        _preparing = actor;
        if (actor.Batch.Count < MaxHeld)
        {
            actor.Batch.Enqueue(new(actor, FindSite(actor)));
        }

        RegisterProfilers();
    }

    public void RegisterProfilers() => Array.ForEach(_created, client => client.RegisterProfilers());

    /// <summary>Returns the connection that has an actor's next command, or null if there is none.</summary>
    public Connection? FindConnection(Actor actor) => _connections.Find(connection => connection.Next?.Call!.Actor == actor);

    /// <summary>Returns the number of an actor's accesses, calls, and commands that are waiting for their turn.</summary>
    public int CountTurns(Actor actor)
    {
        var count = actor.Accesses.Count + (Gate.Calls.Count == 0 ? 0 : Gate.Calls.Count(call => call.Call.Actor == actor));
        foreach (var connection in _connections)
        {
            count += connection.Count(actor);
        }

        return count;
    }

    public bool IsBlocked(Actor actor) => _connections.Exists(connection => connection.IsBlocked && connection.Occupant?.Actor == actor);

    /// <summary>Returns <see cref="CountTurns"/>, plus one if the actor is in a blocking command.</summary>
    public int CountWaiting(Actor actor) => CountTurns(actor) + (IsBlocked(actor) ? 1 : 0);

    /// <summary>Polls the sockets, and serves the commands that don't need to be scheduled.</summary>
    public void Pump(int milliseconds)
    {
        while (_added.TryDequeue(out var client))
        {
            Clients.Add(client);
            _byToken[++_lastToken] = client;
            _poller.Add(client.Listener, client.Token = _lastToken);
        }

        var count = _poller.Wait(_ready, milliseconds);
        (_isWoken, Traffic) = (false, Traffic + count);
        foreach (var (token, _) in _ready.AsSpan(0, count))
        {
            switch (_byToken.GetValueOrDefault(token))
            {
                case Client client:
                    Accept(client);
                    break;
                case Connection connection when connection.Held.Count < MaxHeld && !connection.Receive(OnStep):
                    Close(connection);
                    break;
                case Connection { IsSending: true } connection:
                    Send(connection, default);
                    break;
            }
        }

        if (count > 0)
        {
            ServeUnheld();
        }
    }

    /// <summary>Sets whether a client's new connections are served. If not, they wait in the listener's backlog.</summary>
    public void Listen(Client client, bool isListening) =>
        _poller.Watch(client.Listener, client.Token, isListening ? Readiness.Read : Readiness.None);

    /// <summary>Serves each connection's commands up to its next step. Outside the race, all commands are served.</summary>
    public void ServeUnheld()
    {
        server.CompleteRewind();
        foreach (var connection in _connections)
        {
            // A stopped actor must not get a reply, but the test may still close its client.
            if (connection.Client.IsStopped && connection.Held.Any(request => request.Name == "QUIT"))
            {
                Close(connection);
            }

            while (!connection.Client.IsStopped && !connection.IsBlocked
                && connection.Held.TryPeek(out var next) && (Resumed is null || next.Call is null))
            {
                connection.Forward();
            }
        }

        Deliver();
    }

    /// <summary>Sends the server's output to the clients.</summary>
    /// <param name="footprint">The footprint of the current step. It's marked as global if any output is sent.</param>
    public void Deliver(Footprint? footprint = null)
    {
        foreach (var connection in _connections.FindAll(one => (one.Server.IsClosed || one.Server.HasOutput) && !one.Client.IsStopped))
        {
            footprint?.IsGlobal = footprint.HasDelivery = true;
            Send(connection, connection.Server.TakeOutput());
            if (connection.Server.IsClosed)
            {
                Close(connection);
            }
        }
    }

    public void Send(Connection connection, byte[]? bytes)
    {
        if ((!connection.Client.IsStopped && !connection.Send(bytes)) != connection.IsSending)
        {
            connection.IsSending = !connection.IsSending;
            _poller.Watch(connection.Socket, connection.Token, connection.IsSending ? Readiness.Read | Readiness.Write : Readiness.Read);
        }
    }

    /// <summary>Resets a connection on both sides. Its held commands are lost.</summary>
    public void Close(Connection connection)
    {
        _byToken.Remove(connection.Token);
        _poller.Remove(connection.Socket, connection.Token);
        connection.Client.Connections.Remove(connection);
        ListConnections();
        connection.UnparkAll();
        connection.Held.Clear();
        connection.Socket.Dispose();
        connection.Server.Dispose();
        server.Run();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        Gate.Open(includesStopped: true);
        _connections.ForEach(connection => connection.UnparkAll());
        foreach (var client in _created)
        {
            ClientHooks.Remove(client);
            client.Dispose();
            client.Connections.ToList().ForEach(Close);
        }

        _poller.Dispose();
    }

    private void ListConnections() => _connections = [.. Clients.SelectMany(client => client.Connections)];

    private void Accept(Client client)
    {
        while (client.Listener.TryAccept(out var socket) == AcceptResult.Accepted)
        {
            var connection = new Connection(client, socket!, ++_lastToken, server);
            client.Connections.Add(connection);
            ListConnections();
            _byToken[connection.Token] = connection;
            _poller.Add(connection.Socket, connection.Token);
        }
    }

    /// <summary>
    /// Returns the call that sent a command. If the caller is unknown, the command is attributed to the client's previous caller or to <see
    /// cref="Resumed"/>.
    /// </summary>
    private Call OnStep(Connection connection)
    {
        Signal();
        static Call? TakeBatched(Actor? actor) => actor is not null && actor.Batch.TryDequeue(out var call) ? call : null;
        var client = connection.Client;
        var call = client.Calls.TryDequeue(out var next) ? next
            : connection.IsWatching ? client.LastCall
            : (TakeBatched(client.LastCall?.Actor) ?? TakeBatched(_preparing)) is { } batched ? batched
            : Gate.IsClosed && client.LastCall?.Actor is not { IsHandler: true } ? new(Resumed, Site: null)
            : client.LastCall;
        var isHandler = next is { Actor: null } && Resumed is not null
            && (client.Channels.Count > 0 || (client.Users.Count == 0 && Clients.Exists(other => other.Channels.Count > 0)));
        var actor = isHandler ? GetHandlers(client) : call?.Actor ?? (Gate.IsClosed ? null : client.LastCall?.Actor) ?? Resumed;
        if (actor is { IsHandler: false })
        {
            client.AddUser(actor);
        }

        return client.LastCall = new(actor, call?.Site, call?.Multiplexer);
    }

    /// <summary>
    /// Returns the actor that represents a client's message handlers. Its index is based on the client's position, so it's the same in
    /// every run.
    /// </summary>
    private Actor GetHandlers(Client client)
    {
        client.Handlers ??= new(Choice.MaxActors + Clients.IndexOf(client), body: null, this);
        Handlers = [.. Clients.Select(one => one.Handlers).OfType<Actor>()];
        return client.Handlers;
    }
}
