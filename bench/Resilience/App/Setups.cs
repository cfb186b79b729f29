using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;
using StackExchange.Redis.Availability;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;

namespace Resilience.Bench.App;

internal enum Setup
{
    Defaults,
    Configured,
    FusionCache,
    Package,
}

/// <summary>Registers the client and the caches of each compared setup.</summary>
internal static class Setups
{
    /// <summary>The lifetime of a cache entry. It's longer than a run, so that expiration can't hide staleness.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(2);

    /// <summary>The cache timeout of the compared setups. It matches the package's default.</summary>
    private const int CacheTimeoutMilliseconds = 300;

    public static void Add(IHostApplicationBuilder builder, Setup setup)
    {
        var services = builder.Services;
        if (setup is Setup.Package)
        {
            builder.AddRedisResilience(options => Array.ForEach(["item:", "hybrid:"], options.CacheKeyPrefixes.Add));
        }

        var isTuned = setup is Setup.Configured or Setup.FusionCache;
        builder.AddRedisClient("cache", configureOptions: isTuned ? options => Tune(options, setup) : null);
        if (isTuned)
        {
            services.PostConfigure<HealthCheckServiceOptions>(options => options.Registrations.ToList().ForEach(check =>
                (check.FailureStatus, check.Timeout) = (HealthStatus.Degraded, TimeSpan.FromMilliseconds(2 * CacheTimeoutMilliseconds))));
        }

        // Both caches share Aspire's multiplexer, as they do with Aspire's caching integrations.
        services.AddStackExchangeRedisCache(_ => { }).AddOutputCache().AddStackExchangeRedisOutputCache(_ => { });
        services.AddOptions<RedisCacheOptions>()
            .Configure<IServiceProvider>((options, provider) => options.ConnectionMultiplexerFactory = Shared(provider));
        services.AddOptions<RedisOutputCacheOptions>()
            .Configure<IServiceProvider>((options, provider) => options.ConnectionMultiplexerFactory = Shared(provider));
        if (setup is Setup.FusionCache)
        {
            AddFusionCache(services);
            return;
        }

        // HybridCache doesn't invalidate other instances' memory, so its default local lifetime would be stale even without a fault.
        services.AddHybridCache(options =>
            options.DefaultEntryOptions = new() { Expiration = Lifetime, LocalCacheExpiration = TimeSpan.FromSeconds(1) });
    }

    private static Func<Task<IConnectionMultiplexer>> Shared(IServiceProvider provider) =>
        () => Task.FromResult(provider.GetRequiredService<IConnectionMultiplexer>());

    private static void Tune(ConfigurationOptions options, Setup setup)
    {
        options.KeepAlive = 5;
        options.ReconnectRetryPolicy = new LinearRetry(1000);
        options.HeartbeatInterval = TimeSpan.FromMilliseconds(100);
        if (setup is Setup.FusionCache)
        {
            // This timeout detects a silent backplane, but tolerates the latency fault. Circuit breakers would leave more keys stale.
            options.SyncTimeout = options.AsyncTimeout = 2500;
            return;
        }

        options.SyncTimeout = options.AsyncTimeout = CacheTimeoutMilliseconds;
        (options.BacklogPolicy, options.ConnectTimeout) = (BacklogPolicy.FailFast, 1000);
        options.CircuitBreaker = new CircuitBreaker.Builder { MinimumNumberOfFailures = 2 };
    }

    private static void AddFusionCache(IServiceCollection services)
    {
        services.AddSingleton<IOutputCacheStore, FusionStore>().AddFusionCache()
            .WithSystemTextJsonSerializer()
            .WithRegisteredDistributedCache()
            .WithBackplane(provider => new RedisBackplane(new RedisBackplaneOptions { ConnectionMultiplexerFactory = Shared(provider) }))
            .WithDefaultEntryOptions(entry => Limit(entry.SetDuration(Lifetime)))
            .WithOptions(options =>
            {
                options.AutoRecoveryDelay = TimeSpan.FromSeconds(2);
                Limit(options.TagsDefaultEntryOptions);
            })
            .AsHybridCache();

        static void Limit(FusionCacheEntryOptions entry)
        {
            entry.DistributedCacheHardTimeout = TimeSpan.FromMilliseconds(CacheTimeoutMilliseconds);
            entry.AllowBackgroundDistributedCacheOperations = entry.AllowBackgroundBackplaneOperations = true;
        }
    }

    /// <summary>Stores the output cache in FusionCache.</summary>
    private sealed class FusionStore(IFusionCache cache) : IOutputCacheStore
    {
        public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken) =>
            cache.GetOrDefaultAsync<byte[]?>(key, token: cancellationToken);

        public ValueTask SetAsync(string key, byte[] value, string[]? tags, TimeSpan validFor, CancellationToken cancellationToken) =>
            cache.SetAsync(key, value, tags: tags, token: CancellationToken.None);

        public ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken) =>
            cache.RemoveByTagAsync(tag, token: cancellationToken);
    }
}
