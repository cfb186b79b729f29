using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Observes one multiplexer until it's disposed or collected, and acts on the decisions of <see cref="RecoveryState"/>.</summary>
internal sealed class ConnectionMonitor
{
    private const string Silence = "silence", Outage = "outage", Demotion = "demotion";

    /// <summary>The number of thread pool threads to add for Sentinel. The client blocks several threads during a failover.</summary>
    private const int SentinelThreads = 16;

    /// <summary>The margin for the client's clock, which advances in steps of up to 16 milliseconds.</summary>
    private static readonly TimeSpan ClockError = TimeSpan.FromMilliseconds(50);

    private readonly RecoveryDefaults _defaults;
    private readonly WeakReference<ConnectionMultiplexer> _multiplexer;
    private readonly RecoveryState _state;
    private readonly TopologyRefresh _refresh = new();
    private readonly Probes? _probes;
    private readonly TimeSpan _connectTimeout;
    private readonly string _endpoints;
    private readonly bool _startedOnReplica;
    private readonly ConcurrentDictionary<EndPoint, bool> _readOnly = [];
    private readonly List<string> _faults = [];
    private Dictionary<EndPoint, long> _sockets = [];
    private EndPoint? _primary, _abandoned;
    private Task<bool>? _stallCheck;
    private long _noAttemptAt;
    private int _unroutedCommands, _retryChecks;
    private bool _isSentinel, _isUnresponsive, _mayFailFast, _isWriter;

    public ConnectionMonitor(RecoveryDefaults defaults, ConnectionMultiplexer multiplexer)
    {
        var syncTimeout = TimeSpan.FromMilliseconds(multiplexer.TimeoutMilliseconds);
        var asyncTimeout = ReadTimeout(multiplexer, "asyncTimeout") ?? syncTimeout;
        var servers = multiplexer.GetServers();
        (_defaults, _multiplexer, _unroutedCommands) = (defaults, new(multiplexer), defaults.UnroutedCommands);
        _connectTimeout = ReadTimeout(multiplexer, "connectTimeout") ?? TimeSpan.FromMilliseconds(
            new ConfigurationOptions { Defaults = defaults.Inner, SyncTimeout = multiplexer.TimeoutMilliseconds }.ConnectTimeout);
        _endpoints = string.Join(", ", multiplexer.GetEndPoints(configuredOnly: true).Select(EndPointCollection.ToString));
        _primary = Array.Find(servers, IsPrimary)?.EndPoint;
        _startedOnReplica = servers is [{ IsConnected: true, IsReplica: true }];
        _state = new(asyncTimeout > syncTimeout ? asyncTimeout : syncTimeout)
        {
            FailsFast = !multiplexer.IsConnected && !multiplexer.IsConnecting,
        };

        // A library might subscribe only once at startup, so its commands keep waiting until it has connected.
        _mayFailFast = defaults.Host is not null || multiplexer.IsConnected;

        // Disable probes if the async timeout is much shorter than the sync timeout. A timed-out probe could otherwise close the connection
        // while a synchronous command is still waiting.
        _probes = syncTimeout > asyncTimeout * RecoveryDefaults.DeadSocketTimeouts ? null : new(asyncTimeout);
        multiplexer.ErrorMessage += (_, error) =>
        {
            if (error.Message.Contains("READONLY You ", StringComparison.Ordinal) || error.Message.Split(' ') is ["READONLY", ..])
            {
                _readOnly[error.EndPoint] = true;
            }
        };
    }

    /// <summary>Gets whether commands should fail fast, or null if the multiplexer doesn't run the app's commands.</summary>
    public bool? FailsFast => _isSentinel ? null : _state.FailsFast && _mayFailFast && !_state.HasShortTimeout;

    public bool IsConnected => _multiplexer.TryGetTarget(out var multiplexer) && multiplexer.IsConnected;

    /// <summary>Gets <see cref="Probes.OverdueBy"/> if there's only one server, and zero otherwise.</summary>
    public TimeSpan OverdueBy { get; private set; }

    public bool IsServerStalled => _stallCheck is { IsCompleted: false } or { IsCompletedSuccessfully: true, Result: true };

    private ConnectionHost? Host => _defaults.Host ?? ConnectionHost.Latest;

    public bool AllowsRetry(long count, TimeSpan elapsed) => RecoveryState.ShouldRetry(
        count, elapsed, hasEnded: Stopwatch.GetElapsedTime(Volatile.Read(ref _noAttemptAt)) < elapsed - ClockError, _connectTimeout);

    public async Task RunAsync()
    {
        while (TryTick())
        {
            await Task.Delay(RecoveryState.Tick).ConfigureAwait(false);
        }

        SetUnresponsive(false);
    }

    private static bool IsPrimary(IServer server) => server is { IsConnected: true, IsReplica: false };

    /// <summary>Raises the thread pool's minimum, unless it has already been changed. Threads are still created only on demand.</summary>
    private static void ReserveSentinelThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        if (workers == Environment.ProcessorCount)
        {
            ThreadPool.SetMinThreads(workers + SentinelThreads, completionPorts);
        }
    }

    // Infer disposal from the socket count and a failed reconfiguration, because the client has no public IsDisposed property.
    private static bool IsDisposed(ConnectionMultiplexer multiplexer) =>
        !multiplexer.IsConnected && multiplexer.GetCounters().Interactive.SocketCount == 0
        && multiplexer.ReconfigureAsync("no connections").Exception?.InnerException is ObjectDisposedException;

    // QUIT needs no permission. The server first replies to the earlier commands, and the client then resolves the address again.
    private static void Quit(IServer server)
    {
        try
        {
            _ = server.ExecuteAsync("QUIT", [], CommandFlags.FireAndForget);
        }
        catch (RedisCommandException)
        {
            // The command map disables QUIT.
        }
    }

    private static TimeSpan? ReadTimeout(ConnectionMultiplexer multiplexer, string name) =>
        multiplexer.Configuration.Split(',').Select(setting => setting.Split('=')).FirstOrDefault(pair => pair[0] == name) is [_, var text]
        && int.TryParse(text, CultureInfo.InvariantCulture, out var milliseconds) ? TimeSpan.FromMilliseconds(milliseconds) : null;

    private bool TryTick()
    {
        try
        {
            if (!_multiplexer.TryGetTarget(out var multiplexer) || IsDisposed(multiplexer))
            {
                return false;
            }

            Tick(multiplexer, multiplexer.GetServers());
        }
        catch (Exception)
        {
            // The multiplexer or the logger was disposed during the tick.
            SetUnresponsive(false);
        }

        return true;
    }

    private void SetUnresponsive(bool value)
    {
        _defaults.CountUnresponsive((value ? 1 : 0) - (_isUnresponsive ? 1 : 0));
        _isUnresponsive = value;
    }

    private void Tick(ConnectionMultiplexer multiplexer, IServer[] servers)
    {
        if (!_isSentinel && servers.Any(server => server.ServerType == ServerType.Sentinel))
        {
            _isSentinel = true;
            ReserveSentinelThreads();
        }

        _mayFailFast |= multiplexer.IsConnected;
        SetUnresponsive(_probes?.Advance(multiplexer, servers) ?? false);
        OverdueBy = servers is [{ IsConnected: true }] && _probes is not null ? _probes.OverdueBy : TimeSpan.Zero;

        // Check for a stall only if there is a single server. With several servers, a replica replaces a stalled primary.
        _stallCheck = _isUnresponsive && servers is [{ IsConnected: true } only]
            ? _stallCheck ?? StallCheck.IsStalledAsync(only.EndPoint)
            : null;
        _primary = Array.Find(servers, IsPrimary)?.EndPoint ?? _primary;
        var layout = servers.Where(server => server.IsConnected).Select(server => server.ClusterConfiguration).FirstOrDefault();
        var lacksPrimary = servers.Count(IsPrimary) < (layout?.Nodes.Count(node => node is { IsReplica: false, Slots.Count: > 0 }) ?? 1);
        var lostPrimary = lacksPrimary && _primary is not null && !_startedOnReplica;
        var isDown = !multiplexer.IsConnected || (lostPrimary && servers.Any(server => server is { IsConnected: false, IsReplica: false }));

        var rejecting = FindRejecting(servers, lacksPrimary);
        _state.Advance(new(isDown, IsConnecting(multiplexer, isDown), _isUnresponsive, lostPrimary, rejecting.Length > 0));
        _isWriter = rejecting.Length > 0 || _defaults.HasExplicitBacklog || (_isWriter && !_state.IsSettled);
        if (_state.ShouldSearch && _isWriter && layout is null)
        {
            foreach (var server in rejecting.Union(servers.Where(IsDemoted)))
            {
                _abandoned = server.EndPoint;
                Quit(server);
            }
        }

        // Skip the refresh if the server denies PING, because the client would close the connection when the refresh's PING fails.
        if (servers.Length > 1 && !_isSentinel && _probes is not { IsDeniedByServer: true })
        {
            _refresh.Advance(multiplexer, lostPrimary, _state.ShouldSearch, canHurry: _probes is { IsAnyServerSlow: false });
        }

        Report(Silence, _isUnresponsive && !isDown)?.LogSilence(_endpoints);
        Report(Outage, _state.FailsFast)?.LogOutage(_endpoints);
        Report(Demotion, _state.ShouldSearch && _isWriter && !isDown)?.LogDemotion(_endpoints);
        if (_state.IsSettled && _faults.Count > 0 && !(lacksPrimary && _faults.Contains(Demotion)))
        {
            _faults.Clear();
            Host?.LogRecovery(_endpoints);
        }
    }

    private bool IsDemoted(IServer server) => server is { IsConnected: true, IsReplica: true } && server.EndPoint.Equals(_primary);

    /// <summary>Returns the servers for which a write has failed since the last tick because they're replicas.</summary>
    private IServer[] FindRejecting(IServer[] servers, bool lacksPrimary)
    {
        // Ignore READONLY errors and unrouted commands just after a reconnection, because the handshake can cause both.
        var isStable = !HandleReconnections(servers);
        var unrouted = Interlocked.Exchange(ref _unroutedCommands, _defaults.UnroutedCommands) != _unroutedCommands && lacksPrimary;
        return Array.FindAll(servers, server =>
            (_readOnly.TryRemove(server.EndPoint, out _) || (unrouted && (servers.Length == 1 || IsDemoted(server))))
            && isStable && server.IsConnected);
    }

    /// <summary>Records a fault, and returns the host to log it to if it's new.</summary>
    private ConnectionHost? Report(string fault, bool isPresent)
    {
        if (!isPresent || _faults.Contains(fault) || Host is not { } host)
        {
            return null;
        }

        _faults.Add(fault);
        return host;
    }

    /// <summary>Returns whether a connection attempt is in progress. The client reports the details only as text.</summary>
    private bool IsConnecting(ConnectionMultiplexer multiplexer, bool isDown)
    {
        if (Interlocked.Exchange(ref _retryChecks, _defaults.RetryChecks) == _retryChecks && !isDown)
        {
            return false;
        }

        // For example: "127.0.0.1:6379: Standalone v7.0.15, primary; int: Connecting; sub: Disconnected".
        var (now, status) = (Stopwatch.GetTimestamp(), multiplexer.GetStatus());
        if (status.Contains(": Connecting", StringComparison.Ordinal) || !status.Contains("; int: ", StringComparison.Ordinal))
        {
            return true;
        }

        Volatile.Write(ref _noAttemptAt, now);
        return status.Contains(": ConnectedEstablishing", StringComparison.Ordinal);
    }

    /// <summary>Counts new connections, moves subscriptions once a demotion is over, and returns whether there were any.</summary>
    private bool HandleReconnections(IServer[] servers)
    {
        var (previous, any) = (_sockets, false);
        _sockets = [];
        foreach (var server in servers.DistinctBy(server => server.EndPoint))
        {
            var before = previous.GetValueOrDefault(server.EndPoint);
            var now = _sockets[server.EndPoint] = server.IsConnected ? server.GetCounters().Interactive.SocketCount : before;
            if (now != before && previous.ContainsKey(server.EndPoint))
            {
                any = true;
                Host?.CountReconnection(_faults is [.., var fault] ? fault : Outage);
                if (server.EndPoint.Equals(_abandoned) && IsPrimary(server))
                {
                    _abandoned = null;
                    _defaults.Subscribers.Close(server.EndPoint);
                }
            }
        }

        return any;
    }
}
