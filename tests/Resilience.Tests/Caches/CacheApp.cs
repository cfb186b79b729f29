using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisTopologies.Resilience;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Caches;

/// <summary>The ways in which an app can use a cache.</summary>
public enum Api
{
    Async,
    Sync,
    BufferAsync,
    BufferSync,
    Hybrid,
    HybridTag,
    Output,
}

/// <summary>A worker whose caches share Aspire's client, as they do with Aspire's caching integrations.</summary>
internal sealed class CacheApp(IHost host, RecordedLogs logs) : IDisposable
{
    public const string Key = "item:1";

    /// <summary>A cache timeout that a healthy Redis doesn't reach on a busy machine.</summary>
    public static readonly TimeSpan Patient = TimeSpan.FromSeconds(30);

    private static readonly HybridCacheEntryOptions RedisOnly = new()
    {
        Flags = HybridCacheEntryFlags.DisableLocalCache | HybridCacheEntryFlags.DisableUnderlyingData,
    };

    public static TheoryData<Api> Apis => [.. Enum.GetValues<Api>()];

    public static TheoryData<Api> KeyApis => [.. Enum.GetValues<Api>().Except([Api.Output])];

    public IHost Host => host;

    public RecordedLogs Logs => logs;

    public IBufferDistributedCache Cache => (IBufferDistributedCache)Get<IDistributedCache>();

    public IOutputCacheBufferStore Output => (IOutputCacheBufferStore)Get<IOutputCacheStore>();

    public static async Task<CacheApp> StartAsync(
        object connectionString, Action<RedisResilienceOptions>? configure = null, Action<HostApplicationBuilder>? register = null)
    {
        var logs = new RecordedLogs();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddProvider(logs).AddFilter("StackExchange", LogLevel.None);
        builder.Configuration["ConnectionStrings:cache"] = $"{connectionString}";
        builder.Configuration["RedisResilience:CacheKeyPrefixes:0"] = "item:";
        builder.Configuration["RedisResilience:CacheKeyPrefixes:1"] = "hybrid:";
        builder.Configuration["RedisResilience:CacheKeyPrefixes:2"] = "tag";
        builder.Configuration["RedisResilience:CacheTimeout"] = $"{Patient}";
        builder.AddRedisResilience(configure).AddRedisClient("cache");
        var services = builder.Services.AddStackExchangeRedisCache(_ => { }).AddStackExchangeRedisOutputCache(o => o.InstanceName = "app");
        services.AddOptions<RedisCacheOptions>().Configure<IServiceProvider>((o, p) => o.ConnectionMultiplexerFactory = Share(p));
        services.AddOptions<RedisOutputCacheOptions>().Configure<IServiceProvider>((o, p) => o.ConnectionMultiplexerFactory = Share(p));
        services.AddHybridCache();
        register?.Invoke(builder);
        var host = builder.Build();
        await host.StartAsync();
        return new CacheApp(host, logs);

        static Func<Task<IConnectionMultiplexer>> Share(IServiceProvider provider) =>
            () => Task.FromResult(provider.GetRequiredService<IConnectionMultiplexer>());
    }

    public static void Impatient(RedisResilienceOptions options) => options.CacheTimeout = new RedisResilienceOptions().CacheTimeout;

    /// <summary>Runs a synchronous call on a new thread, so that it blocks neither the test nor the thread pool.</summary>
    public static Task<T> OnNewThreadAsync<T>(Func<T> call) =>
        Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static Task OnNewThreadAsync(Action call) =>
        Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public T Get<T>()
        where T : notnull => host.Services.GetRequiredService<T>();

    public int CountLogs(string text) => logs.Entries.Count(line => line.Text.Contains(text, StringComparison.Ordinal));

    public async Task<string?> ReadAsync(Api api, string key = Key)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var stream = new MemoryStream();
        var bytes = api switch
        {
            Api.Async => await Cache.GetAsync(key),
            Api.Sync => await OnNewThreadAsync(() => Cache.Get(key)),
            Api.BufferAsync => await Cache.TryGetAsync(key, buffer) ? buffer.WrittenSpan.ToArray() : null,
            Api.BufferSync => await OnNewThreadAsync(() => Cache.TryGet(key, buffer)) ? buffer.WrittenSpan.ToArray() : null,
            Api.Output => await Output.TryGetAsync(key, PipeWriter.Create(stream), default) ? stream.ToArray() : null,
            _ => await Get<HybridCache>().GetOrCreateAsync<byte[]?>($"hybrid:{key}", _ => default, RedisOnly, Tags(api)),
        };
        return bytes is null ? null : Encoding.UTF8.GetString(bytes);
    }

    public Task WriteAsync(Api api, string value, string key = Key)
    {
        var bytes = Encoding.UTF8.GetBytes(value);
        return api switch
        {
            Api.Async => Cache.SetAsync(key, bytes),
            Api.Sync => OnNewThreadAsync(() => Cache.Set(key, bytes)),
            Api.BufferAsync => Cache.SetAsync(key, new ReadOnlySequence<byte>(bytes), new()).AsTask(),
            Api.BufferSync => OnNewThreadAsync(() => Cache.Set(key, new ReadOnlySequence<byte>(bytes), new())),
            Api.Output => Output.SetAsync(key, bytes, Tags(api), TimeSpan.FromHours(1), default).AsTask(),
            _ => Get<HybridCache>().SetAsync($"hybrid:{key}", bytes, tags: Tags(api)).AsTask(),
        };
    }

    public Task InvalidateAsync(Api api, string key = Key) => api switch
    {
        Api.Async or Api.BufferAsync => Cache.RemoveAsync(key),
        Api.Sync or Api.BufferSync => OnNewThreadAsync(() => Cache.Remove(key)),
        Api.Hybrid => Get<HybridCache>().RemoveAsync($"hybrid:{key}").AsTask(),
        Api.HybridTag => Get<HybridCache>().RemoveByTagAsync("tag").AsTask(),
        _ => Output.EvictByTagAsync("tag", default).AsTask(),
    };

    /// <summary>Writes a value until the cache returns it.</summary>
    public Task FillAsync(Api api, string value, string key = Key) => Eventually.Is(
        async () =>
        {
            await WriteAsync(api, value, key);
            return await ReadAsync(api, key) == value;
        },
        Patient);

    public Task WaitForReplayAsync() => Eventually.Is(() => CountLogs("Replayed the pending") > 0, Patient);

    public Task WaitForFailedReplayAsync() => Eventually.Is(() => CountLogs("are waiting for Redis") > 0, Patient);

    public void Dispose() => host.Dispose();

    private static string[]? Tags(Api api) => api == Api.Hybrid ? null : ["tag"];
}
