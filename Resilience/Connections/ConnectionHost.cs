using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Starts a host's watchdogs, and gives them its options, logger, and metrics once the host has been built.</summary>
internal sealed partial class ConnectionHost : IHostedService, IDisposable
{
    /// <summary>The number of thread pool threads to add for Sentinel. The client blocks several threads during a failover.</summary>
    private const int SentinelThreads = 16;

    private static readonly ConditionalWeakTable<ConnectionMultiplexer, Watchdog> Watchdogs = [];

    private ILogger _logger = NullLogger.Instance;
    private ResilienceMetrics? _metrics;
    private IOptions<RedisResilienceOptions> _options = Microsoft.Extensions.Options.Options.Create(new RedisResilienceOptions());

    public RedisResilienceOptions Options => _options.Value;

    public bool IsDisposed { get; private set; }

    /// <summary>Gets the watchdogs of the container's multiplexers, by service key. The default key is an empty string.</summary>
    public ConcurrentDictionary<string, Watchdog?> Clients { get; } = new(StringComparer.Ordinal);

    public ConnectionHost Bind(IServiceProvider services)
    {
        _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("RedisTopologies.Resilience.Connections");
        _metrics = services.GetRequiredService<ResilienceMetrics>();
        _options = services.GetRequiredService<IOptions<RedisResilienceOptions>>();
        return this;
    }

    /// <summary>Returns a multiplexer's watchdog, and starts it if necessary. Returns null if the multiplexer can't be watched.</summary>
    /// <param name="client">The multiplexer.</param>
    /// <param name="isOwner">Whether the multiplexer is known to belong to this host.</param>
    public Watchdog? Watch(IConnectionMultiplexer client, bool isOwner = true)
    {
        if (client is not ConnectionMultiplexer { ClientName: not AddressCheck.ClientName } multiplexer || !ClientInternals.AreAvailable
            || IsDisposed || ClientInternals.IsDisposed(multiplexer))
        {
            return null;
        }

        lock (Watchdogs)
        {
            if (!Watchdogs.TryGetValue(multiplexer, out var watchdog) || watchdog.Host.IsDisposed)
            {
                Watchdogs.AddOrUpdate(multiplexer, watchdog = new Watchdog(multiplexer, this));
                Background.Run(watchdog.RunAsync);
                ReserveSentinelThreads(multiplexer);
            }

            if (isOwner && !watchdog.IsOwned)
            {
                (watchdog.Host, watchdog.IsOwned) = (this, true);
            }

            return watchdog;
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        Hosts.Enter(this);
        if (!ClientInternals.AreAvailable)
        {
            LogUnsupported();
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => IsDisposed = true;

    public void CountReconnection(string reason) => _metrics?.Reconnections.Add(1, new KeyValuePair<string, object?>("reason", reason));

    [LoggerMessage(1, LogLevel.Warning, "A connection to Redis ({Endpoints}) is unresponsive. It will be replaced if another one works.")]
    public partial void LogSilence(string endpoints);

    [LoggerMessage(2, LogLevel.Warning, "A Redis server ({Endpoints}) is unavailable. Reconnecting in the background.")]
    public partial void LogOutage(string endpoints);

    [LoggerMessage(3, LogLevel.Warning, "A Redis server ({Endpoints}) is a replica. The client will move when it finds a primary.")]
    public partial void LogDemotion(string endpoints);

    [LoggerMessage(4, LogLevel.Information, "The connection to Redis ({Endpoints}) has recovered.")]
    public partial void LogRecovery(string endpoints);

    [LoggerMessage(7, LogLevel.Error, "The client can't authenticate with Redis ({Endpoints}). Check the password and the certificate.")]
    public partial void LogRejection(string endpoints);

    [LoggerMessage(6, LogLevel.Debug, "A check of the connection to Redis ({Endpoints}) failed. It will be repeated.")]
    public partial void LogCheckFailure(string endpoints, Exception exception);

    /// <summary>Raises the thread pool's minimum, unless it has already been changed. Threads are still created only on demand.</summary>
    private static void ReserveSentinelThreads(ConnectionMultiplexer multiplexer)
    {
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        if (workers == Environment.ProcessorCount && ClientInternals.GetOptions(multiplexer).ServiceName is not null)
        {
            ThreadPool.SetMinThreads(workers + SentinelThreads, completionPorts);
        }
    }

    [LoggerMessage(5, LogLevel.Warning, "Redis connection recovery is off, because it doesn't support this version of "
        + "StackExchange.Redis. Update the RedisTopologies.Resilience package.")]
    private partial void LogUnsupported();
}
