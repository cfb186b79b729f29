using System.Collections.Concurrent;
using System.Net;
using System.Reflection;
using RaftNode.Network;
using RedisLib;
using StackExchange.Redis;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>
/// Represents everything that connects with one connection string. It has its own port, which identifies its connections.
/// </summary>
internal sealed class Client : IDisposable
{
    /// <summary>The timeout of the client libraries. A command waits for its turn, which takes long under a debugger.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromHours(1);

    private const int Backlog = 64;

    /// <summary>The maximum number of calls that wait for their commands. A call that never sends one would otherwise stay.</summary>
    private const int MaxCalls = 10_000;

    [ThreadStatic]
    private static bool _isFlushing;

    private readonly Assembly? _traced;
    private readonly Action<Client, Actor?> _onCall;
    private readonly ConcurrentQueue<ConnectionMultiplexer> _multiplexers = [];
    private volatile Actor[] _users = [];
    private volatile bool _isReleased;
    private volatile bool _isReconnecting;

    /// <summary>Initializes a new instance, and starts listening.</summary>
    /// <param name="traced">The assembly of the scenario if call sites are recorded; otherwise, null.</param>
    /// <param name="onCall">Called on the caller's thread before a client library sends a command.</param>
    public Client(Assembly? traced, Action<Client, Actor?> onCall)
    {
        // Accepted connections inherit this option. They're reset when they close, so thousands of runs don't use up the ports.
        var socket = ListeningSocket.CreateTcp(new IPEndPoint(IPAddress.Loopback, 0), Backlog);
        socket.LingerState = new(enable: true, seconds: 0);
        Endpoint = new RedisEndpoint($"{IPAddress.Loopback}", ((IPEndPoint)socket.LocalEndPoint!).Port);
        (Listener, _traced, _onCall) = (INetwork.Default.CreateListener(socket, path: null), traced, onCall);
    }

    public RedisEndpoint Endpoint { get; }

    public RedisOptions Options => new()
    {
        Mode = RedisMode.MasterReplica,
        Endpoints = [Endpoint],
        ConnectTimeout = Timeout,
        CommandTimeout = Timeout,
        OperationTimeout = Timeout,
    };

    public IListener Listener { get; }

    /// <summary>Gets or sets the number that identifies the listener in the poller.</summary>
    public int Token { get; set; }

    public List<Connection> Connections { get; } = [];

    /// <summary>Gets the calls whose commands haven't arrived yet.</summary>
    public ConcurrentQueue<Call> Calls { get; } = [];

    /// <summary>Gets the actors that have used the client.</summary>
    public IReadOnlyList<Actor> Users => _users;

    /// <summary>Gets or sets the call of the last command. It also applies to further commands of that call, as in a transaction.</summary>
    public Call? LastCall { get; set; }

    /// <summary>Gets or sets the actor that represents the client's message handlers, or null if they haven't sent a command.</summary>
    public Actor? Handlers { get; set; }

    /// <summary>Gets the channels and patterns that the client has ever subscribed to.</summary>
    public HashSet<string> Channels { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets a value indicating whether an actor that uses the client has stopped, so that nothing is served.</summary>
    public bool IsStopped => !_isReleased && Array.Exists(_users, actor => actor.IsStopped);

    /// <summary>Gets a value indicating whether a command is waiting for its turn or for data.</summary>
    public bool IsWaiting => Connections.Exists(connection => connection.Held.Count > 0 || connection.IsBlocked);

    /// <summary>Gets or sets a value indicating whether a connection was reset, so that the next call must wait for a new one.</summary>
    public bool IsReconnecting { get => _isReconnecting; set => _isReconnecting = value; }

    public bool CanFlush => !_multiplexers.IsEmpty;

    public void Add(ConnectionMultiplexer multiplexer) => _multiplexers.Enqueue(multiplexer);

    public void AddUser(Actor actor)
    {
        lock (Calls)
        {
            _users = _users.Contains(actor) ? _users : [.. _users, actor];
        }
    }

    /// <summary>Records that the current thread is about to send a command.</summary>
    public void OnCall()
    {
        if (_isFlushing)
        {
            return;
        }

        var actor = Actor.Current;
        if (actor is not null)
        {
            AddUser(actor);
        }

        _onCall(this, actor);

        // StackExchange.Redis can deadlock until its timeout if it sends a conditional transaction just as it reconnects.
        if (IsReconnecting && !IsStopped)
        {
            FlushAsync().GetAwaiter().GetResult();
            IsReconnecting = false;
        }

        if (Calls.Count < MaxCalls)
        {
            Calls.Enqueue(new(actor, _traced is null ? null : CallSite.Find(actor, _traced)));
        }
    }

    /// <summary>Sends a <c>PING</c> behind all earlier commands. When it completes, the client has also read all earlier replies.</summary>
    public Task FlushAsync()
    {
        _isFlushing = true;
        var flushing = Task.WhenAll(_multiplexers.Select(PingAsync));
        _isFlushing = false;
        return flushing;
    }

    /// <summary>Serves the client again although its actor has stopped, so that the actor can unwind.</summary>
    public void Release() => _isReleased = true;

    public void CloseMultiplexers()
    {
        while (_multiplexers.TryDequeue(out var multiplexer))
        {
            multiplexer.Close(allowCommandsToComplete: false);
        }
    }

    public void Dispose()
    {
        CloseMultiplexers();
        Listener.Dispose();
    }

    private async Task PingAsync(ConnectionMultiplexer multiplexer)
    {
        try
        {
            var subscriptions = Channels.Count > 0 ? multiplexer.GetSubscriber().PingAsync() : Task.CompletedTask;
            await Task.WhenAll(multiplexer.GetDatabase().PingAsync(), subscriptions).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is StackExchange.Redis.RedisException or RedisCommandException or ObjectDisposedException)
        {
            // A closed connection has nothing to flush.
        }
    }
}
