using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Internal;
using Microsoft.Extensions.Options;
using RedisLib.Caching.Hybrid;
using TestServers;

namespace RedisLib.IntegrationTests.Caching.Hybrid.Contract;

public enum Implementation
{
    Microsoft,
    RedisLib,
}

/// <summary>Represents a set of app instances that use the same HybridCache implementation and share a distributed (L2) cache.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private readonly List<IHost> _hosts = [];
    private readonly SecondLevel _secondLevel = new();
    private readonly MemoryClock _clock = new();
    private readonly RedisProcess? _redis;

    private Deployment(RedisProcess? redis) => _redis = redis;

    public HybridCache First => field ??= Start();

    public HybridCache Second => field ??= Start();

    /// <summary>Gets or sets the timeout for RedisLib calls. The default is longer than any test runs.</summary>
    public TimeSpan OperationTimeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Gets or sets how long operations on local-only entries wait for Redis, or <see langword="null"/> to use RedisLib's default.
    /// </summary>
    public TimeSpan? OptionalCallTimeout { get; set; } = TimeSpan.FromMinutes(1);

    public static async Task<Deployment> CreateAsync(Implementation implementation) =>
        new(implementation == Implementation.RedisLib ? await RedisProcess.StartAsync() : null);

    public HybridCache Start(Action<IHybridCacheBuilder>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.Configure<MemoryCacheOptions>(memory => memory.Clock = _clock);
        var hybrid = builder.Services.AddHybridCache();
        configure?.Invoke(hybrid);
        if (_redis is null)
        {
            builder.Services.AddSingleton<IDistributedCache>(_secondLevel);
        }
        else
        {
            builder.Configuration["ConnectionStrings:cache"] = $"{_redis.Endpoint}";
            builder.Configuration["CACHE_MODE"] = "master-replica";
            builder.Configuration["Redis:OperationTimeout"] = builder.Configuration["Redis:CommandTimeout"] = $"{OperationTimeout}";
            builder.Services.Configure<CircuitBreakerOptions>(options => options.Timeout = OptionalCallTimeout ?? options.Timeout);
            builder.AddRedisHybridCache("cache");
        }

        _hosts.Add(builder.Build());
        return _hosts[^1].Services.GetRequiredService<HybridCache>();
    }

    /// <summary>Advances the clock of each instance's memory cache.</summary>
    public void AgeLocalEntries(TimeSpan time) => _clock.UtcNow += time;

    /// <summary>Returns the TTL of an entry in the distributed cache, rounded to whole minutes.</summary>
    public async Task<double> GetTtlMinutesAsync(string key) =>
        Math.Round((_redis is null ? _secondLevel.Ttls[key] : await GetTtlAsync($"hybrid:{key}")).TotalMinutes);

    public async Task<TimeSpan> GetTtlAsync(string redisKey)
    {
        var connection = _hosts[0].Services.GetRequiredKeyedService<IRedisConnection>("cache");
        return TimeSpan.FromSeconds((await connection.ExecuteAsync(RedisCommand.Create("TTL", redisKey))).AsInt64());
    }

    public Task StopSecondLevelAsync()
    {
        _secondLevel.IsDown = true;
        return _redis?.KillAsync() ?? Task.CompletedTask;
    }

    public Task RestartRedisAsync() => _redis!.RestartAsync();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => ((IAsyncDisposable)host).DisposeAsync().AsTask()));
        await (_redis?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private sealed class MemoryClock : ISystemClock
    {
        public DateTimeOffset UtcNow { get; set; } = TimeProvider.System.GetUtcNow();
    }

    /// <summary>
    /// An in-memory distributed cache for Microsoft's HybridCache. HybridCache writes to it in the background, so it completes
    /// synchronously to let tests verify that nothing was written.
    /// </summary>
    private sealed class SecondLevel : IDistributedCache
    {
        public bool IsDown { get; set; }

        public Dictionary<string, TimeSpan> Ttls { get; } = [];

        private MemoryDistributedCache Store
        {
            get => IsDown ? throw new IOException("The second level is down.") : field;
        } = new(Options.Create(new MemoryDistributedCacheOptions()));

        public byte[]? Get(string key) => Store.Get(key);

        public Task<byte[]?> GetAsync(string key, CancellationToken token = default) => Task.FromResult(Get(key));

        public void Set(string key, byte[] value, DistributedCacheEntryOptions options)
        {
            Store.Set(key, value, options);
            lock (Ttls)
            {
                Ttls[key] = options.AbsoluteExpirationRelativeToNow ?? TimeSpan.MaxValue;
            }
        }

        public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
        {
            Set(key, value, options);
            return Task.CompletedTask;
        }

        public void Refresh(string key) => Store.Refresh(key);

        public Task RefreshAsync(string key, CancellationToken token = default) => Store.RefreshAsync(key, token);

        public void Remove(string key) => Store.Remove(key);

        public Task RemoveAsync(string key, CancellationToken token = default) => Store.RemoveAsync(key, token);
    }
}
