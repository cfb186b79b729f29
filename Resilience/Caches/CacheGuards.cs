using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.AspNetCore.Session;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RedisTopologies.Resilience.Connections;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Owns one guard for each Redis cache. It logs the coverage at startup, and finishes the replays at shutdown.</summary>
internal sealed class CacheGuards(
    IServiceProvider services, IOptions<RedisResilienceOptions> options, ILoggerFactory loggers, ResilienceMetrics metrics)
    : IHostedService, IDisposable
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    // RedisCache doesn't expose its settings or its connection. If a later version renames these fields, it's left unguarded.
    private static readonly FieldInfo? SettingsField = typeof(RedisCache).GetField("_options", Private);
    private static readonly FieldInfo? DatabaseField = typeof(RedisCache).GetField("_cache", Private);

    /// <summary>How long the host waits for the last replays.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DrainInterval = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<object, CacheGuard> _guards = new();
    private readonly CancellationTokenSource _stopped = new();

    public ILogger Logger { get; } = loggers.CreateLogger(CacheTelemetry.Category);

    public RedisResilienceOptions Options => options.Value;

    /// <summary>Returns whether a type is Microsoft's own Redis cache. An app's subclass might behave differently.</summary>
    public static bool IsRedisCache(Type? type) => type?.Assembly == typeof(RedisCache).Assembly;

    public bool IsDisposable(string cache) => Options.DisposableCaches.Contains(cache, StringComparer.Ordinal);

    public CacheGuard Get(object cache, string name, Func<IDatabase?> getDatabase, string? keyPrefix) => _guards.GetOrAdd(
        cache, new CacheGuard(
            new(getDatabase, keyPrefix, services.GetService<ConnectionHost>()), Options, new(name, Logger, metrics), _stopped.Token));

    /// <summary>Wraps one of Microsoft's Redis caches, or returns null for any other cache.</summary>
    public ResilientRedisCache? Wrap(object cache, object? key, bool isWholeCache)
    {
        if (!IsRedisCache(cache.GetType()) || DatabaseField is null || SettingsField?.GetValue(cache) is not RedisCacheOptions settings)
        {
            return null;
        }

        var guard = Get(cache, key?.ToString() ?? "distributed", () => DatabaseField.GetValue(cache) as IDatabase, settings.InstanceName);
        var hasSessions = services.GetService<IServiceProviderIsService>()?.IsService(typeof(ISessionStore)) ?? true;
        return new((RedisCache)cache, settings, guard, new KeyRules(Options, isWholeCache, hasSessions, guard.Telemetry.Vetoed));
    }

    /// <summary>Warns that a declaration doesn't apply to a cache that can't be wrapped.</summary>
    public void WarnIfDeclared(string cache)
    {
        // Prefixes still apply if the cache is a decorator whose inner Redis cache is registered separately.
        if (IsDisposable(cache) || (Options.CacheKeyPrefixes.Count > 0 && !_guards.Keys.Any(guarded => guarded is RedisCache)))
        {
            CacheTelemetry.LogUnsupported(Logger, cache);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        var lines = services.GetRequiredService<Coverage>().Describe(Options).ToList();
        var level = lines.Exists(line => line.NeedsAttention) ? LogLevel.Warning : LogLevel.Information;
        CacheTelemetry.LogCoverage(Logger, level, string.Join(Environment.NewLine, lines.Select(line => line.Text)));
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(ShutdownTimeout);
        await DrainAsync(deadline.Token).ConfigureAwait(false);
        Dispose();
    }

    /// <summary>Waits until all caches have finished their queued background work, or the token is canceled.</summary>
    public async Task DrainAsync(CancellationToken deadline)
    {
        while (!deadline.IsCancellationRequested && _guards.Values.Any(guard => guard.HasPendingWork))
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
