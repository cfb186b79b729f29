using System.Collections.Concurrent;
using System.Net;
using RaftNode.Network;
using RedisLib;
using StackExchange.Redis;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Represents one connection string and the connections that use it. Each client has its own port.</summary>
internal sealed class Client : IDisposable
{
    /// <summary>
    /// The command timeout for the client libraries. It's long because the scheduler holds commands while a debugger is paused.
    /// </summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromHours(1);

    private const int Backlog = 64;

    /// <summary>The maximum length of <see cref="Calls"/>. Some calls never send a command, so they are never dequeued.</summary>
    private const int MaxCalls = 10_000;

    [ThreadStatic]
    private static bool _isFlushing;

    private readonly Proxy _proxy;
    private readonly Action<Client, Actor?> _onCall;
    private readonly ConcurrentQueue<ConnectionMultiplexer> _multiplexers = [];
    private volatile Actor[] _users = [];
    private volatile bool _isReleased;
    private volatile bool _isReconnecting;

    /// <summary>Initializes a new instance, and starts listening.</summary>
    /// <param name="proxy">The proxy of the run.</param>
    /// <param name="onCall">Called on the caller's thread before a client library sends a command.</param>
    public Client(Proxy proxy, Action<Client, Actor?> onCall)
    {
        // Accepted sockets inherit the linger option. Closing them with a reset avoids TIME_WAIT, which would exhaust the ports.
        var socket = ListeningSocket.CreateTcp(new IPEndPoint(IPAddress.Loopback, 0), Backlog);
        socket.LingerState = new(enable: true, seconds: 0);
        Endpoint = new RedisEndpoint($"{IPAddress.Loopback}", ((IPEndPoint)socket.LocalEndPoint!).Port);
        (Listener, _proxy, _onCall) = (INetwork.Default.CreateListener(socket, path: null), proxy, onCall);
    }

    /// <summary>Gets a value indicating whether the current thread is sending the explorer's own <c>PING</c>.</summary>
    public static bool IsFlushing => _isFlushing;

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

    /// <summary>
    /// Gets or sets the call that sent the most recent command. One call can send several commands, as a transaction does.
    /// </summary>
    public Call? LastCall { get; set; }

    /// <summary>Gets or sets the actor that represents the client's message handlers, or null if they haven't sent a command.</summary>
    public Actor? Handlers { get; set; }

    /// <summary>Gets the channels and patterns that the client has ever subscribed to.</summary>
    public HashSet<string> Channels { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets a value indicating whether one of the client's actors has stopped. A stopped client receives no replies.</summary>
    public bool IsStopped => !_isReleased && Array.Exists(_users, actor => actor.IsStopped);

    /// <summary>Gets a value indicating whether the client has a command that is held by the scheduler or blocked on the server.</summary>
    public bool IsWaiting => Connections.Exists(connection => connection.Held.Count > 0 || connection.IsBlocked);

    /// <summary>
    /// Gets or sets a value indicating whether the client is reconnecting after a reset. Calls block until it has reconnected.
    /// </summary>
    public bool IsReconnecting { get => _isReconnecting; set => _isReconnecting = value; }

    /// <summary>Gets the number of commands that have arrived, and have no reply yet.</summary>
    public int Unanswered => Connections.Sum(connection => connection.Held.Count + (connection.IsBlocked ? 1 : 0));

    public bool CanFlush => !_multiplexers.IsEmpty;

    /// <summary>Gets or sets a value indicating whether a library creates the multiplexer, which it can do at any time.</summary>
    public bool IsLazy { get; set; }

    /// <summary>Gets a value indicating whether a library has opened a connection, but its multiplexer isn't ready yet.</summary>
    public bool IsConnecting => IsLazy && !CanFlush && LastCall is null && Connections.Count > 0;

    public bool IsConnected => _multiplexers.All(multiplexer => multiplexer.IsConnected);

    /// <summary>Gets a value indicating whether several actors, or an actor and a message handler, have used the client.</summary>
    public bool IsShared => _users.Length + (Handlers is null ? 0 : 1) > 1;

    public void Add(ConnectionMultiplexer multiplexer)
    {
        _multiplexers.Enqueue(multiplexer);
        RegisterProfilers();
    }

    /// <summary>Makes the multiplexers report their calls. This replaces any other profiler, such as that of OpenTelemetry.</summary>
    public void RegisterProfilers()
    {
        foreach (var multiplexer in _multiplexers)
        {
            multiplexer.RegisterProfiler(() =>
            {
                OnCall(multiplexer);
                return null;
            });
        }
    }

    public List<ReplyQueue> FindReplyQueues() =>
        [.. _multiplexers.Where(one => one.IsConnected).Select(ReplyQueue.Find).OfType<ReplyQueue>()];

    public void AddUser(Actor actor)
    {
        lock (Calls)
        {
            _users = _users.Contains(actor) ? _users : [.. _users, actor];
        }
    }

    /// <summary>Records that the current thread is about to send a command, and blocks the thread until it may do so.</summary>
    public void OnCall(ConnectionMultiplexer? multiplexer)
    {
        if (_isFlushing)
        {
            return;
        }

        var actor = Actor.Current;
        actor?.Batch.Clear();
        actor?.CountCalls(1);
        try
        {
            Admit(new(actor, _proxy.FindSite(actor), multiplexer));
        }
        finally
        {
            actor?.CountCalls(-1);
        }
    }

    /// <summary>Sends a <c>PING</c>. When the task completes, the client has sent all earlier commands and read their replies.</summary>
    public Task FlushAsync()
    {
        _isFlushing = true;
        var flushing = Task.WhenAll(_multiplexers.Select(PingAsync));
        _isFlushing = false;
        return flushing;
    }

    /// <summary>Resumes serving a stopped client, so that its actor can finish during cleanup.</summary>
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

    private void Admit(Call call)
    {
        if (call.Actor is not null)
        {
            AddUser(call.Actor);
        }

        _onCall(this, call.Actor);
        if (call.Actor is not null && _proxy.Gate.IsClosed)
        {
            _proxy.Gate.Pass(new(this, call));
        }

        // StackExchange.Redis can deadlock until its timeout if it sends a conditional transaction just as it reconnects.
        if (IsReconnecting && !IsStopped)
        {
            FlushAsync().GetAwaiter().GetResult();
            IsReconnecting = false;
        }

        if (Calls.Count < MaxCalls)
        {
            Calls.Enqueue(call);
        }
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
