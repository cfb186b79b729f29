using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Supplies a host's options, logger, and metrics to connection monitors.</summary>
internal sealed partial class ConnectionHost(IOptions<RedisResilienceOptions> options, ILoggerFactory loggers, ResilienceMetrics metrics)
    : IHostedService, IDisposable
{
    private static readonly RedisResilienceOptions DefaultOptions = new();
    private static ImmutableList<ConnectionHost> _running = [];

    private readonly RedisResilienceOptions _options = options.Value;
    private readonly ILogger _logger = loggers.CreateLogger("RedisTopologies.Resilience.Connections");

    /// <summary>Gets the most recently started host, which serves the multiplexers that no host has registered.</summary>
    public static ConnectionHost? Latest => _running is [.., var host] ? host : null;

    public static TimeSpan GetSilenceTimeout(ConnectionHost? host) => ((host ?? Latest)?._options ?? DefaultOptions).SilenceTimeout;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        ImmutableInterlocked.Update(ref _running, hosts => hosts.Add(this));
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            LogUnsupported();
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => ImmutableInterlocked.Update(ref _running, hosts => hosts.Remove(this));

    public void CountReconnection(string reason) => metrics.Reconnections.Add(1, new KeyValuePair<string, object?>("reason", reason));

    [LoggerMessage(1, LogLevel.Warning, "A connection to Redis ({Endpoints}) is unresponsive. It will be replaced if it stays silent.")]
    public partial void LogSilence(string endpoints);

    [LoggerMessage(2, LogLevel.Warning, "A Redis server ({Endpoints}) is unavailable. Reconnecting in the background.")]
    public partial void LogOutage(string endpoints);

    [LoggerMessage(3, LogLevel.Warning, "A Redis server ({Endpoints}) is a replica. Reconnecting to reach a primary.")]
    public partial void LogDemotion(string endpoints);

    [LoggerMessage(4, LogLevel.Information, "The connection to Redis ({Endpoints}) has recovered.")]
    public partial void LogRecovery(string endpoints);

    [LoggerMessage(5, LogLevel.Warning, "Redis connection recovery is off, because it requires dynamic code. Turn off PublishAot.")]
    private partial void LogUnsupported();
}
