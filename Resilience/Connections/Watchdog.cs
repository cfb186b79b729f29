using System.Collections.Concurrent;
using System.Net;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Checks one multiplexer in every tick and repairs its connections, until it or its host is disposed.</summary>
/// <remarks>It never repeats a command, and changes none of the client's settings unless the app has asked to fail fast.</remarks>
internal sealed class Watchdog
{
    private const string Silence = "silence", Outage = "outage", Demotion = "demotion", Rejection = "rejection";

    /// <summary>The number of timeouts without a received byte after which the client closes a connection itself.</summary>
    private const int DeadSocketTimeouts = 4;

    /// <summary>The fraction of the command timeout after which a lost connection is an outage. By default, that's two seconds.</summary>
    private const double BlipShare = 0.4;

    /// <summary>The longest command timeout that already counts as failing fast. It's the timeout of RedLock.net.</summary>
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long a multiplexer must be healthy before its recovery is logged.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(1.5);

    /// <summary>A backlog policy that rejects new commands while disconnected, but keeps those that are already queued.</summary>
    private static readonly BacklogPolicy RejectNew = new() { QueueWhileDisconnected = false, AbortPendingOnConnectionFailure = false };

    private readonly WeakReference<ConnectionMultiplexer> _multiplexer;
    private readonly ConfigurationOptions _options;
    private readonly ConcurrentDictionary<EndPoint, ServerMonitor> _monitors = [];
    private readonly Primaries _primaries = new();
    private readonly Schedule _refreshes = new(minSeconds: 0.5, maxSeconds: 30);
    private readonly List<string> _faults = [];
    private readonly string _endpoints;
    private readonly bool _hasRetryPolicy;
    private Task<bool>? _refresh;
    private ClusterConfiguration? _layout;
    private EndPoint? _readFrom;
    private TimeSpan _downFor, _healthyFor;
    private bool _hasConnected, _isOutage, _needsRefresh;

    public Watchdog(ConnectionMultiplexer multiplexer, ConnectionHost host)
    {
        (_multiplexer, _options, Host) = (new(multiplexer), ClientInternals.GetOptions(multiplexer), host);
        (_hasRetryPolicy, _hasConnected) = (ClientInternals.HasRetryPolicy(_options), multiplexer.IsConnected);
        _endpoints = string.Join(", ", multiplexer.GetEndPoints(configuredOnly: true).Select(EndPointCollection.ToString));
        multiplexer.ErrorMessage += (_, error) =>
        {
            // This is the only sign of a demotion if the server doesn't report its role.
            if (error.Message.Contains("READONLY You ", StringComparison.Ordinal))
            {
                Monitor(error.EndPoint).ReportsPrimary = false;
            }
        };
    }

    public ConnectionHost Host { get; set; }

    /// <summary>Gets or sets whether the multiplexer is known to belong to the host. Only then can its commands fail fast.</summary>
    public bool IsOwned { get; set; }

    /// <summary>Gets or sets whether the multiplexer is in the host's container.</summary>
    public bool IsRegistered { get; set; }

    public bool IsStopped { get; private set; }

    public bool FailsFast { get; private set; }

    /// <summary>Gets whether any server that the client reads from is bypassed.</summary>
    public bool HasBypass { get; private set; }

    public TimeSpan CommandTimeout => TimeSpan.FromMilliseconds(Math.Max(_options.SyncTimeout, _options.AsyncTimeout));

    /// <summary>Gets whether the client has never connected, and its credentials or the server's certificate were rejected.</summary>
    public bool IsRejected => !_hasConnected && _multiplexer.TryGetTarget(out var multiplexer) && !multiplexer.IsConnected
        && AddressCheck.IsRejection(ClientInternals.GetAuthenticationError(multiplexer));

    public bool IsBypassed(string key) =>
        _multiplexer.TryGetTarget(out var multiplexer) && GetOwner(multiplexer, key) is { } owner && Monitor(owner).Bypass.IsActive;

    /// <summary>Returns whether a key's server was a primary when the command started, and has sent data within the period.</summary>
    public bool IsReceiving(string key, long startedAt, TimeSpan period) => _multiplexer.TryGetTarget(out var multiplexer)
        && GetOwner(multiplexer, key) is { } owner && _primaries.WasPrimaryAt(owner, startedAt)
        && Array.Find(GetServers(multiplexer), server => server.EndPoint.Equals(owner)) is { } found
        && Monitor(found).IsReceiving(found, period);

    public async Task RunAsync()
    {
        while (!Host.IsDisposed && TryTick())
        {
            await Task.Delay(Schedule.Tick).ConfigureAwait(false);
        }

        SetFailsFast(false);
        IsStopped = true;
    }

    // GetServers can return an endpoint twice after a Sentinel failover. Keep the last entry, which is the one that the client uses.
    private static IServer[] GetServers(ConnectionMultiplexer multiplexer) =>
        [.. multiplexer.GetServers().GroupBy(server => server.EndPoint).Select(entries => entries.Last())];

    private EndPoint? GetOwner(ConnectionMultiplexer multiplexer, string key) =>
        _layout is { } layout ? layout.GetBySlot(multiplexer.HashSlot(key))?.EndPoint : _readFrom;

    private bool TryTick()
    {
        if (!_multiplexer.TryGetTarget(out var multiplexer) || ClientInternals.IsDisposed(multiplexer))
        {
            return false;
        }

        try
        {
            Tick(multiplexer, GetServers(multiplexer));
        }
        catch (Exception exception)
        {
            Host.LogCheckFailure(_endpoints, exception);
        }

        return true;
    }

    private void Tick(ConnectionMultiplexer multiplexer, IServer[] servers)
    {
        _hasConnected |= multiplexer.IsConnected;
        _layout = servers.Where(server => server is { IsConnected: true, ServerType: ServerType.Cluster })
            .OrderBy(server => Monitor(server).SilentFor).Select(server => server.ClusterConfiguration)
            .FirstOrDefault(layout => layout?.Nodes.Any(node => node.Slots.Count > 0) is true);
        foreach (var _ in servers.Where(server => Monitor(server).Observe(server, Host.Options.CacheTimeout)))
        {
            Host.CountReconnection(_faults is [.., var fault] ? fault : Outage);
        }

        _primaries.Observe(servers);
        _readFrom = servers.MinBy(server => (!server.IsConnected, server.IsReplica))!.EndPoint;
        var shards = _layout?.Nodes.Where(node => node is { IsReplica: false, Slots.Count: > 0 }).ToArray();
        HasBypass = shards?.Any(shard => Monitor(shard.EndPoint!).Bypass.IsActive) ?? Monitor(_readFrom).Bypass.IsActive;

        // The layout can predate a failover, so accept any member of a shard that reports that it's a primary.
        var primaries = servers.Where(server => Monitor(server).IsPrimary(server) && Monitor(server).SilentFor < CommandTimeout / 2)
            .Select(server => server.EndPoint).ToHashSet();
        var hasPrimaries = shards?.All(shard => shard.Children.Append(shard).Any(member => primaries.Contains(member.EndPoint!)))
            ?? primaries.Count > 0;
        var isDown = !multiplexer.IsConnected || (!hasPrimaries && servers.Any(server => !server.IsConnected && !server.IsReplica));
        TrackOutage(isDown, isHandshake: multiplexer.IsConnecting && !_faults.Contains(Silence));
        Refresh(multiplexer, servers);

        var (isSilent, isDemoted) = (false, false);
        foreach (var server in servers)
        {
            isSilent |= ReplaceIfSilent(server, isSuperseded: hasPrimaries && servers.Length > 1);
            isDemoted |= FollowIfDemoted(server, needsPrimary: !hasPrimaries && _layout is null, isOnlyServer: servers.Length == 1);
            if (!_hasRetryPolicy)
            {
                Monitor(server).Reconnect(server);
            }

            // Skip probes if synchronous commands can run much longer. A probe's timeout could make the client close their socket.
            if (_options.SyncTimeout <= (long)_options.AsyncTimeout * DeadSocketTimeouts)
            {
                Monitor(server).SendProbes(server);
            }
        }

        Report(Silence, isSilent)?.LogSilence(_endpoints);
        Report(Rejection, IsRejected)?.LogRejection(_endpoints);
        Report(Outage, _isOutage)?.LogOutage(_endpoints);
        Report(Demotion, isDemoted)?.LogDemotion(_endpoints);
        _healthyFor = isDown || isSilent || isDemoted ? TimeSpan.Zero : _healthyFor + Schedule.Tick;
        if (_healthyFor >= SettleTime && _faults.Count > 0)
        {
            _faults.Clear();
            Host.LogRecovery(_endpoints);
        }
    }

    /// <summary>Decides whether a lost connection is an outage. A handshake that's in progress gets the full command timeout.</summary>
    private void TrackOutage(bool isDown, bool isHandshake)
    {
        _downFor = isDown ? _downFor + Schedule.Tick : TimeSpan.Zero;
        _isOutage = isDown && (_isOutage || _downFor > CommandTimeout * (isHandshake ? 1 : BlipShare));

        // Don't fail fast before a library's first connection. It might subscribe only once, at startup.
        SetFailsFast(_isOutage && Host.Options.FailFast && IsOwned && (IsRegistered || _hasConnected) && CommandTimeout > ShortTimeout);
    }

    private void SetFailsFast(bool value)
    {
        if (value != FailsFast && (_options.BacklogPolicy == BacklogPolicy.Default || _options.BacklogPolicy == RejectNew))
        {
            (FailsFast, _options.BacklogPolicy) = (value, value ? RejectNew : BacklogPolicy.Default);
        }
    }

    /// <summary>Makes the client read the roles and the cluster layout again if they're out of date.</summary>
    private void Refresh(ConnectionMultiplexer multiplexer, IServer[] servers)
    {
        // Refresh if a server's reported role differs from the client's. A single demoted server is handled by FollowIfDemoted.
        var isStale = servers.Any(server => server.IsConnected && Monitor(server).ReportsPrimary == server.IsReplica
            && (server.IsReplica || servers.Length > 1));

        // A refresh returns false if it was skipped because another one was in progress.
        _needsRefresh |= _refreshes.IsDue(isStale) || _refresh is { Exception: null, IsCompletedSuccessfully: true, Result: false };
        if (_needsRefresh || _refresh is { IsCompleted: false })
        {
            // Abort attempts to reconnect to replaced servers, because a refresh waits up to five seconds for them.
            Array.ForEach(servers, server => Monitor(server).AbortAbandonedAttempt(server));
        }

        if (_needsRefresh && _refresh is not { IsCompleted: false } && servers.All(server => Monitor(server).CanPing))
        {
            (_needsRefresh, _refresh) = (false, multiplexer.ConfigureAsync());
        }
    }

    /// <summary>Replaces a silent connection once there's evidence that this helps. Returns whether a connection is silent.</summary>
    private bool ReplaceIfSilent(IServer server, bool isSuperseded)
    {
        var monitor = Monitor(server);
        var limit = CommandTimeout > Host.Options.SilenceTimeout ? CommandTimeout : Host.Options.SilenceTimeout;
        var isSuspect = monitor.SilentFor >= CommandTimeout / 2;
        var isDead = monitor.IsOnlyConnectionDead(server, isSuspect);

        // Keep the connection to a stalled server, which still runs the commands that it has received, unless the app set FailFast.
        if (monitor.SilentFor >= limit && (isDead || isSuperseded || (IsOwned && Host.Options.FailFast && monitor.SilentFor >= 2 * limit)))
        {
            monitor.CloseSilent(server, CommandTimeout / 2);
            monitor.IsAbandoned = isSuperseded && !isDead;
            _needsRefresh |= isSuperseded;
        }

        return isSuspect;
    }

    /// <summary>Follows the address of a server that should be the primary, and returns whether that server was demoted.</summary>
    private bool FollowIfDemoted(IServer server, bool needsPrimary, bool isOnlyServer)
    {
        var monitor = Monitor(server);
        var isReplica = needsPrimary && server.IsConnected && !monitor.IsPrimary(server);
        monitor.FollowAddress(server, isReplica && (monitor.WasPrimary || isOnlyServer));
        return isReplica && monitor.WasPrimary;
    }

    private ServerMonitor Monitor(IServer server) => Monitor(server.EndPoint);

    private ServerMonitor Monitor(EndPoint endpoint) => _monitors.GetOrAdd(endpoint, static (_, options) => new(options), _options);

    /// <summary>Records a fault, and returns the host to log it to if it's new.</summary>
    private ConnectionHost? Report(string fault, bool isPresent)
    {
        if (!isPresent || _faults.Contains(fault))
        {
            return null;
        }

        _faults.Add(fault);
        return Host;
    }
}
