using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace RedisTopologies.Resilience.Connections;

/// <summary>
/// Wraps the client's provider of defaults, and monitors the multiplexers that use it. The client rereads its defaults each time it needs
/// them, so they can change during a fault. It never reads the default of an explicit setting.
/// </summary>
internal abstract class RecoveryDefaults : DefaultOptionsProvider, IReconnectRetryPolicy
{
    /// <summary>The number of timeouts without a received byte after which the client closes a connection.</summary>
    public const int DeadSocketTimeouts = 4;

    /// <summary>The factor by which the silence timeout is extended for a stalled server.</summary>
    private const int StallFactor = 2;

    /// <summary>The longest expected time between a command's timeout and the client's dead-socket check.</summary>
    private static readonly TimeSpan CheckWindow = TimeSpan.FromMilliseconds(50);

    /// <summary>A backlog policy that rejects new commands while disconnected, but keeps those that are already queued.</summary>
    private static readonly BacklogPolicy RejectNew = new() { QueueWhileDisconnected = false, AbortPendingOnConnectionFailure = false };

    /// <summary>When the current heartbeat last failed a command. It's null outside heartbeats.</summary>
    private readonly AsyncLocal<long?> _failedAt = new();

    private ImmutableList<ConnectionMonitor> _monitors = [];
    private int _unroutedCommands, _retryChecks, _unresponsiveMonitors;

    public DefaultOptionsProvider Inner { get; set; } = new();

    /// <summary>Gets or sets the host that registered the client, or null if the provider is shared by the process.</summary>
    public ConnectionHost? Host { get; set; }

    /// <summary>Gets how often a connected client had no server for a command, which happens for a write if it has only replicas.</summary>
    public int UnroutedCommands => Volatile.Read(ref _unroutedCommands);

    public int RetryChecks => Volatile.Read(ref _retryChecks);

    public SubscriberSockets Subscribers { get; } = new();

    /// <summary>Gets or sets whether the backlog policy is known to be explicit, in which case unrouted commands aren't counted.</summary>
    public bool HasExplicitBacklog { get; set; }

    // Preserve Aspire's default of false. Aspire applies it only to the built-in provider, which this class replaces.
    public override bool AbortOnConnectFail => (Host is null || !EndpointProviders.IsPlain(Inner)) && Inner.AbortOnConnectFail;

    public override TimeSpan HeartbeatInterval
    {
        get
        {
            // Mark the current execution context as the heartbeat's. The client reads this property just before it creates the heartbeat
            // timer, which captures the context.
            _failedAt.Value = 0;
            return Inner.HeartbeatInterval == base.HeartbeatInterval ? RecoveryState.Tick : Inner.HeartbeatInterval;
        }
    }

    public override TimeSpan? ConnectTimeout => Inner.ConnectTimeout ?? TopologyRefresh.Timeout;

    public override IReconnectRetryPolicy ReconnectRetryPolicy => Inner.ReconnectRetryPolicy ?? this;

    public override BacklogPolicy BacklogPolicy
    {
        get
        {
            // Clear the failure time. The client reads this property after a failed connection attempt, which must not shorten a timeout.
            if (_failedAt.Value > 0)
            {
                _failedAt.Value = 0;
            }

            var monitors = _monitors;
            if (monitors.TrueForAll(monitor => monitor.IsConnected))
            {
                Interlocked.Increment(ref _unroutedCommands);
            }

            return Inner.BacklogPolicy == BacklogPolicy.Default && monitors.Exists(monitor => monitor.FailsFast == true)
                && !monitors.Exists(monitor => monitor.FailsFast == false) ? RejectNew : Inner.BacklogPolicy;
        }
    }

    // When a command times out, the client's heartbeat reads this property to create the exception. It then reads SyncTimeout
    // for that connection's dead-socket check. Shortening only that read closes a silent connection early, while commands, other
    // connections, and replies that are still arriving keep the full timeout.
    public override bool IncludeDetailInExceptions
    {
        get
        {
            if (_unresponsiveMonitors > 0 && _failedAt.Value is not null)
            {
                _failedAt.Value = Stopwatch.GetTimestamp();
            }

            return Inner.IncludeDetailInExceptions;
        }
    }

    public override TimeSpan SyncTimeout
    {
        get
        {
            if (_unresponsiveMonitors == 0 || _failedAt.Value is not { } failedAt)
            {
                return Inner.SyncTimeout;
            }

            // Force all overdue commands to time out. StackExchange.Redis 3 doesn't time out commands that are queued behind an unanswered
            // SELECT, because each transaction renews the SELECT's timestamp. This is safe only with one server and one multiplexer.
            var silence = ConnectionHost.GetSilenceTimeout(Host);
            if (_monitors is [var only] && only.OverdueBy > silence)
            {
                return TimeSpan.FromMilliseconds(1);
            }

            if (Stopwatch.GetElapsedTime(failedAt) > CheckWindow)
            {
                return Inner.SyncTimeout;
            }

            _failedAt.Value = 0;
            silence *= _monitors.Exists(monitor => monitor.IsServerStalled) ? StallFactor : 1;
            return new(Math.Min(Inner.SyncTimeout.Ticks, silence.Ticks / DeadSocketTimeouts));
        }
    }

    public void CountUnresponsive(int change) => Interlocked.Add(ref _unresponsiveMonitors, change);

    public bool ShouldRetry(long currentRetryCount, int timeElapsedMillisecondsSinceLastRetry)
    {
        Interlocked.Increment(ref _retryChecks);
        var (monitors, elapsed) = (_monitors, TimeSpan.FromMilliseconds(timeElapsedMillisecondsSinceLastRetry));
        return monitors.IsEmpty
            ? RecoveryState.ShouldRetry(currentRetryCount, elapsed, hasEnded: false, Inner.ConnectTimeout ?? base.SyncTimeout)
            : monitors.TrueForAll(monitor => monitor.AllowsRetry(currentRetryCount, elapsed));
    }

    public override bool IsMatch(EndPoint endpoint) => Host is null ? EndpointProviders.IsMatch(this, endpoint) : Inner.IsMatch(endpoint);

    // The inner provider is selected for one endpoint, but another one in the list might require TLS.
    public override bool GetDefaultSsl(EndPointCollection endPoints) =>
        (endPoints.Count > 1 && EndpointProviders.IsPlain(Inner) ? EndpointProviders.GetOriginal(endPoints) : Inner)
            .GetDefaultSsl(endPoints);

    public override Task AfterConnectAsync(ConnectionMultiplexer multiplexer, Action<string> log)
    {
        try
        {
            Start(new(this, multiplexer));
        }
        catch (Exception exception)
        {
            log($"Connection recovery is off for this multiplexer because of {exception.GetType().Name}.");
        }

        return Inner.AfterConnectAsync(multiplexer, log);
    }

    protected override string GetDefaultClientName() => Inner.ClientName;

    private void Start(ConnectionMonitor monitor)
    {
        ImmutableInterlocked.Update(ref _monitors, monitors => monitors.Add(monitor));
        Background.Run(async () =>
        {
            await monitor.RunAsync().ConfigureAwait(false);
            ImmutableInterlocked.Update(ref _monitors, monitors => monitors.Remove(monitor));
        });
    }
}
