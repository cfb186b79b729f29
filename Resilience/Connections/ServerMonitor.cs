using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Observes and repairs a multiplexer's connections to one server. It holds no reference to the multiplexer.</summary>
internal sealed class ServerMonitor(ConfigurationOptions options)
{
    private static readonly TimeSpan DrainInterval = TimeSpan.FromMilliseconds(10);

    private readonly ConnectionMonitor _commands = new(ConnectionType.Interactive), _messages = new(ConnectionType.Subscription);
    private readonly Schedule _probes = new(minSeconds: 0.5, maxSeconds: 0.5);
    private readonly Schedule _reconnections = new(minSeconds: 0.5, maxSeconds: 1.5);
    private readonly Schedule _demotionChecks = new(minSeconds: 0.5, maxSeconds: 30);

    /// <summary>The address checks for a server that has always been a replica. They're infrequent, because that can be intended.</summary>
    private readonly Schedule _replicaChecks = new(minSeconds: 5, maxSeconds: 60);

    private Probe _probe = new(options);
    private Task<bool?>? _reply;
    private Task<bool?>? _responds;
    private Task? _move;
    private TimeSpan _replyAge, _lastLatency;
    private bool _hasResponded;
    private long? _socket;

    /// <summary>Gets or sets whether the server reports that it's a primary, or null if it hasn't reported a role on this socket.</summary>
    public bool? ReportsPrimary { get; set; }

    /// <summary>Gets whether this is or was the client's primary.</summary>
    public bool WasPrimary { get; private set; }

    /// <summary>Gets or sets whether the connection was closed because other servers had taken over, and hasn't been restored.</summary>
    public bool IsAbandoned { get; set; }

    public Bypass Bypass { get; } = new();

    public bool CanPing => _probe.CanPing is not false;

    public TimeSpan SilentFor => _commands.SilentFor > _messages.SilentFor ? _commands.SilentFor : _messages.SilentFor;

    public bool IsPrimary(IServer server) => server.IsConnected && (ReportsPrimary ?? !server.IsReplica);

    public bool IsReceiving(IServer server, TimeSpan period) => !Bypass.IsActive && _commands.HasReceived(server, period);

    /// <summary>Updates the measurements, and returns whether the client has a new connection to the server.</summary>
    public bool Observe(IServer server, TimeSpan cacheTimeout)
    {
        var counters = server.GetCounters();
        _commands.Advance(server, server.IsConnected && counters.Interactive.SentItemsAwaitingResponse > 0);
        _messages.Advance(server, counters.Subscription is { Subscriptions: > 0, SentItemsAwaitingResponse: > 0 });
        if (_reply is { IsCompleted: true } reply)
        {
            ReportsPrimary = reply.Exception is null && !reply.IsCanceled ? reply.Result ?? ReportsPrimary : ReportsPrimary;
            (_reply, _lastLatency) = (null, _replyAge);
        }

        _replyAge = _reply is null ? TimeSpan.Zero : _replyAge + Schedule.Tick;
        var isNew = server.IsConnected && (_socket ??= counters.Interactive.SocketCount) != counters.Interactive.SocketCount;
        if (isNew)
        {
            (_socket, _probe, _reply, ReportsPrimary) = (counters.Interactive.SocketCount, new(options), null, null);
            (_replyAge, _lastLatency, IsAbandoned) = (TimeSpan.Zero, TimeSpan.Zero, false);
        }

        var latency = _replyAge > _lastLatency ? _replyAge : _lastLatency;
        Bypass.Advance(server.IsConnected, _commands.SilentFor > TimeSpan.Zero, latency, cacheTimeout);
        WasPrimary |= IsPrimary(server);
        return isNew;
    }

    /// <summary>Sends the probes that are due. Without them, the silence or demotion of an idle connection would go unnoticed.</summary>
    public void SendProbes(IServer server)
    {
        if (_probes.IsDue(server.IsConnected))
        {
            _reply ??= _probe.SendAsync(server);
            if (_probe.CanPing is true && server.GetCounters().Subscription is { Subscriptions: > 0, SentItemsAwaitingResponse: 0 })
            {
                ClientInternals.GetBridge(server, ConnectionType.Subscription)?.Ping();
            }
        }
    }

    /// <summary>Retries a lost connection sooner than the client would. An attempt that's in progress is left alone.</summary>
    public void Reconnect(IServer server)
    {
        var messages = ClientInternals.GetBridge(server, ConnectionType.Subscription);
        if (_reconnections.IsDue(!server.IsConnected || messages is { Socket: null }))
        {
            messages?.Connect();
            ClientInternals.GetBridge(server, ConnectionType.Interactive)?.Connect();
        }
    }

    /// <summary>Returns whether a new connection got a response while an existing one stayed silent.</summary>
    /// <remarks>The result is delayed by one tick, so that a server that was only stalled can reply on the old connection.</remarks>
    public bool IsOnlyConnectionDead(IServer server, bool isSuspect)
    {
        var hadResponded = isSuspect && _hasResponded;
        _hasResponded = isSuspect && _responds is { IsCompletedSuccessfully: true, Result: not null };
        _responds = !isSuspect ? null
            : _hasResponded || _responds is { IsCompleted: false } ? _responds
            : AddressCheck.IsPrimaryAsync(options, server.EndPoint);
        return hadResponded;
    }

    /// <summary>Closes the connections that have been silent for at least a period.</summary>
    public void CloseSilent(IServer server, TimeSpan period)
    {
        foreach (var connection in new[] { _commands, _messages }.Where(connection => connection.SilentFor >= period))
        {
            connection.Close(server);
        }
    }

    public void AbortAbandonedAttempt(IServer server)
    {
        if (IsAbandoned && !server.IsConnected)
        {
            _commands.Close(server);
            _messages.Close(server);
        }
    }

    /// <summary>Checks a replica's address at intervals, and moves both connections as soon as it leads to a primary.</summary>
    public void FollowAddress(IServer server, bool needsPrimary)
    {
        if ((WasPrimary ? _demotionChecks : _replicaChecks).IsDue(needsPrimary) && _move is not { IsCompleted: false })
        {
            _move = MoveAsync(server);
        }
    }

    private async Task MoveAsync(IServer server)
    {
        var socket = _socket;
        var leadsToPrimary = await AddressCheck.IsPrimaryAsync(options, server.EndPoint).ConfigureAwait(false) is true;
        if (!leadsToPrimary || socket != _socket || IsPrimary(server)
            || ClientInternals.GetBridge(server, ConnectionType.Interactive) is not { Socket: { } old } bridge)
        {
            return;
        }

        // Let the commands in flight finish on the old socket, so that moving fails none of them.
        using (old)
        {
            var (countAwaiting, waited) = (bridge.Detach(), TimeSpan.Zero);
            _messages.Close(server);
            do
            {
                await Task.Delay(DrainInterval).ConfigureAwait(false);
                waited += DrainInterval;
            }
            while (countAwaiting() > 0 && waited.TotalMilliseconds < Math.Max(options.SyncTimeout, options.AsyncTimeout));
        }
    }
}
