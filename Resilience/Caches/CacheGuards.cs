using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Owns one guard for each Redis cache. It connects the caches at startup, and finishes their replays at shutdown.</summary>
internal sealed class CacheGuards(
    Action resolveCaches, IOptions<RedisResilienceOptions> options, ILoggerFactory loggers, ResilienceMetrics metrics)
    : IHostedLifecycleService, IDisposable
{
    /// <summary>How long the host waits for the first connection, and for the last replays.</summary>
    private static readonly TimeSpan LifecycleTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DrainInterval = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<object, CacheGuard> _guards = new();
    private readonly CancellationTokenSource _stopped = new();
    private Task _connected = Task.CompletedTask;

    public ILogger Logger { get; } = loggers.CreateLogger("RedisTopologies.Resilience.Caches");

    public bool HasDistributedCache => _guards.Keys.Any(cache => cache is IDistributedCache);

    public CacheGuard Get(object cache, string name, Func<string, Task<byte[]?>> read) =>
        _guards.GetOrAdd(cache, new CacheGuard(read, options.Value, new CacheTelemetry(name, Logger, metrics), _stopped.Token));

    /// <summary>Starts connecting, which can take longer than the cache timeout. An error recurs when the app uses the cache.</summary>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _connected = BlockingCalls.Factory.StartNew(ConnectAsync, cancellationToken).Unwrap();
        return Task.CompletedTask;

        Task ConnectAsync()
        {
            resolveCaches();
            return Task.WhenAll(_guards.Values.Select(guard => guard.ProbeAsync(variant: 0)));
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits briefly for the connections. A web server is already listening at this point.</summary>
    public Task StartedAsync(CancellationToken cancellationToken) =>
        _connected.WaitQuietlyAsync(LifecycleTimeout, cancellationToken).AsTask();

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(LifecycleTimeout);
        await DrainAsync(deadline.Token).ConfigureAwait(false);
        Dispose();
    }

    /// <summary>Waits until no invalidation is pending, or the token is canceled.</summary>
    public async Task DrainAsync(CancellationToken deadline)
    {
        while (!deadline.IsCancellationRequested && _guards.Values.Any(guard => guard.PendingCount > 0))
        {
            await Task.Delay(DrainInterval, CancellationToken.None).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        if (_stopped.IsCancellationRequested)
        {
            return;
        }

        _stopped.Cancel();
        foreach (var guard in _guards.Values.Where(guard => guard.PendingCount > 0))
        {
            guard.Telemetry.Lost(guard.PendingCount);
        }
    }
}
