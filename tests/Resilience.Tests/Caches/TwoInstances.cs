using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisTopologies.Resilience;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Caches;

internal enum Fault
{
    None,
    Latency,
    Outage,
    RejectedWrites,
    FullMemory,
    EmptyRestart,
}

/// <summary>Two instances of an app and their Redis. Each step finishes its background work, so that its outcome is repeatable.</summary>
internal sealed class TwoInstances(RedisProcess redis, ConnectionMultiplexer observer, Action<RedisResilienceOptions>? configure)
    : IAsyncDisposable
{
    public static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(80);

    private static readonly HybridCacheEntryOptions Lookup = new() { Flags = HybridCacheEntryFlags.DisableUnderlyingData };

    private readonly TcpProxy _proxy = new(redis.Endpoint);
    private readonly CacheApp[] _apps = new CacheApp[2];

    /// <summary>Starts the app. It has the package unless the callback is null.</summary>
    public static async Task<TwoInstances> StartAsync(Action<RedisResilienceOptions>? configure)
    {
        var redis = await RedisProcess.StartAsync();
        var app = new TwoInstances(redis, await ConnectionMultiplexer.ConnectAsync($"{redis.Endpoint},syncTimeout=60000"), configure);
        await Task.WhenAll(app.RestartAsync(0), app.RestartAsync(1));
        return app;
    }

    public async Task<string?> InjectAsync(Fault fault)
    {
        await redis.RejectWritesAsync(fault == Fault.RejectedWrites);
        await redis.RunAsync($"CONFIG SET maxmemory {(fault == Fault.FullMemory ? 1 : 0)}");
        (_proxy.Latency, _proxy.Rejects) = (fault == Fault.Latency ? Latency : TimeSpan.Zero, fault is Fault.Outage or Fault.EmptyRestart);
        if (_proxy.Rejects)
        {
            await Eventually.Is(() =>
            {
                _proxy.ResetAll();
                return _apps.All(app => !app.Get<IConnectionMultiplexer>().IsConnected);
            });
        }

        if (fault == Fault.EmptyRestart)
        {
            await redis.RunAsync("FLUSHALL");
            _proxy.Rejects = false;
        }

        await Task.WhenAll(_apps.Select(ConnectAsync));
        return null;
    }

    public async Task<string?> RestartAsync(int instance)
    {
        _apps[instance]?.Dispose();
        var (builder, logs) = (Host.CreateEmptyApplicationBuilder(settings: null), new RecordedLogs());
        _ = configure is null ? builder : builder.AddRedisResilience(configure);

        // Make outcomes independent of timing: commands fail immediately while disconnected, and otherwise don't time out.
        var client = await ConnectionMultiplexer.ConnectAsync(
            $"{_proxy.Address},abortConnect=false,connectRetry=1,connectTimeout={(_proxy.Rejects ? 500 : 30000)},syncTimeout=60000",
            options => (options.BacklogPolicy, options.ReconnectRetryPolicy, options.HeartbeatInterval) =
                (BacklogPolicy.FailFast, new LinearRetry(300), TimeSpan.FromMilliseconds(100)));
        builder.Logging.AddProvider(logs);
        builder.Services.AddSingleton<IConnectionMultiplexer>(_ => client).AddStackExchangeRedisCache(
            options => options.ConnectionMultiplexerFactory = () => Task.FromResult<IConnectionMultiplexer>(client)).AddHybridCache();
        var app = _apps[instance] = new CacheApp(builder.Build(), logs);
        await app.Host.StartAsync();
        await ConnectAsync(app);

        // Connect the cache, and then create HybridCache. It reads the "*" tag's marker in the background. If that read fails, every entry
        // that was stored before then is invalid.
        await GetAsync(instance, "first");
        await GetField<Task>(Hybrid(instance), "_globalInvalidateTimestamp");
        return await GetAsync(instance, "second");
    }

    public Task<string?> FindAsync(int instance, string key, string[] tags) =>
        Hybrid(instance).GetOrCreateAsync<string?>(key, _ => default, Lookup, tags).AsTask();

    public async Task<string?> LoadAsync(int instance, string key, string value, string[] tags)
    {
        var (stored, failures) = (await ReadStoredAsync(), CountWriteFailures());
        var result = await Hybrid(instance).GetOrCreateAsync(key, _ => ValueTask.FromResult(value), tags: tags);

        // HybridCache stores a loaded value in the background.
        await Eventually.Is(async () => result != value || await ReadStoredAsync() != stored || CountWriteFailures() > failures);
        return result;

        Task<RedisValue> ReadStoredAsync() => observer.GetDatabase().HashGetAsync(key, "data");

        int CountWriteFailures() => _apps[instance].CountLogs("Cache backend write failure");
    }

    public Task<string?> UpdateAsync(int instance, string key, string value, string[] tags) =>
        TryAsync(() => Hybrid(instance).SetAsync(key, value, tags: tags).AsTask());

    public Task<string?> RemoveAsync(int instance, string[] keys) => TryAsync(() => Hybrid(instance).RemoveAsync(keys).AsTask());

    public Task<string?> RemoveTagAsync(int instance, string tag) => TryAsync(() => Hybrid(instance).RemoveByTagAsync(tag).AsTask());

    public async Task<string?> GetAsync(int instance, string key)
    {
        string? value = null;
        return await TryAsync(async () => value = await _apps[instance].Cache.GetStringAsync($"plain:{key}")) ?? value;
    }

    public Task<string?> SetAsync(int instance, string key, string value) =>
        TryAsync(() => _apps[instance].Cache.SetStringAsync($"plain:{key}", value));

    public Task<string?> DeleteAsync(int instance, string key) => TryAsync(() => _apps[instance].Cache.RemoveAsync($"plain:{key}"));

    /// <summary>Uses keys that the app might have declared, enough to overflow the queue. Their outcomes aren't compared.</summary>
    public async Task<string?> UseOtherKeysAsync(int instance, string value)
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(async number =>
        {
            await FindAsync(instance, $"item:{number}", ["customer:1"]);
            await UpdateAsync(instance, $"item:{number}", value, ["customer:1"]);
        }));
        return null;
    }

    /// <summary>Waits until HybridCache has read each tag's invalidation time. Until then, it ignores entries with that tag.</summary>
    public Task WaitForTagsAsync() => Task.WhenAll(Enumerable.Range(0, _apps.Length)
        .SelectMany(instance => GetField<ConcurrentDictionary<string, Task<long>>>(Hybrid(instance), "_tagInvalidationTimes").Values));

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(_apps, app => app.Dispose());
        await _proxy.DisposeAsync();
        await observer.DisposeAsync();
        await redis.DisposeAsync();
    }

    private static async Task<string?> TryAsync(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (RedisException exception)
        {
            return exception.GetType().Name;
        }
    }

    private static T GetField<T>(HybridCache cache, string name)
        where T : class
    {
        // The package wraps the cache, in a derived class if the cache has newer overloads.
        var fields = new[] { cache.GetType(), cache.GetType().BaseType! }
            .SelectMany(type => type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)).ToList();
        return fields.Find(field => field.Name == name)?.GetValue(cache) as T
            ?? GetField<T>(fields.Select(field => field.GetValue(cache)).OfType<HybridCache>().First(), name);
    }

    private HybridCache Hybrid(int instance) => _apps[instance].Get<HybridCache>();

    private Task ConnectAsync(CacheApp app) => Eventually.Is(
        async () => _proxy.Rejects || !await app.Get<IConnectionMultiplexer>().GetDatabase().KeyDeleteAsync("absent")
            .ContinueWith(write => write.Exception?.InnerException is RedisConnectionException, TaskScheduler.Default),
        CacheApp.Patient);
}
