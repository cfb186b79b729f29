using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using ZiggyCreatures.Caching.Fusion;

namespace Resilience.Bench.App;

/// <summary>The endpoints that use a cache. The database is a shared directory, which has a file for each updated key.</summary>
/// <remarks>A value looks like "old:42:...", where 42 is the request that loaded it. This reveals both staleness and cache hits.</remarks>
internal sealed class CacheEndpoints(WebApplication app, Counters counters)
{
    public const string RequestHeader = "X-Request";
    public const string UpdatedKeyPrefix = "updated";
    public const int ValueBytes = 1000;

    private static readonly TimeSpan DatabaseLatency = TimeSpan.FromMilliseconds(20);
    private static readonly DistributedCacheEntryOptions Entry = new() { AbsoluteExpirationRelativeToNow = Setups.Lifetime };
    private static readonly HybridCacheEntryOptions RedisOnly = new() { Flags = HybridCacheEntryFlags.DisableLocalCache };

    private readonly IDistributedCache _cache = app.Services.GetRequiredService<IDistributedCache>();
    private readonly IOutputCacheStore _output = app.Services.GetRequiredService<IOutputCacheStore>();
    private readonly HybridCache _hybrid = app.Services.GetRequiredService<HybridCache>();
    private readonly IFusionCache? _fusion = app.Services.GetService<IFusionCache>();

    public void Map()
    {
        MapRead("output", (key, context, load) =>
        {
            context.Features.Get<IOutputCacheFeature>()!.Context.Tags.Add(key);
            return load();
        }).CacheOutput(policy => policy.Expire(Setups.Lifetime));
        MapRead("aside", (key, _, load) => ReadAsideAsync($"item:{key}", load));
        MapRead("aside-sync", (key, _, load) => _cache.GetString($"item:{key}") is { } hit ? new(hit) : FillAsync($"item:{key}", load));
        MapRead("hybrid", (key, _, load) => _hybrid.GetOrCreateAsync($"hybrid:{key}", _ => load()));
        MapRead("hybrid-redis", (key, _, load) => _hybrid.GetOrCreateAsync($"hybrid:{key}", _ => load(), RedisOnly));
        app.MapGet("/update/{kind:alpha}/{key}", UpdateAsync);
        app.MapGet("/direct/{method}", CallRepeatedlyAsync);
    }

    private IEndpointConventionBuilder MapRead(string kind, Func<string, HttpContext, Func<ValueTask<string>>, ValueTask<string>> read) =>
        app.MapGet($"/{kind}/{{key}}", async context =>
        {
            var (key, request) = ((string)context.Request.RouteValues["key"]!, context.Request.Headers[RequestHeader].ToString());
            await Results.Text(await read(key, context, () => LoadAsync(kind, key, request))).ExecuteAsync(context);
        });

    private string RowPath(string kind, string key) => Path.Combine(app.Configuration["database"]!, $"{kind}-{key}");

    private async ValueTask<string> LoadAsync(string kind, string key, string request)
    {
        // The staleness checks aren't part of the load.
        counters.Add(Counters.Loads, key.StartsWith(UpdatedKeyPrefix, StringComparison.Ordinal) ? 0 : 1);
        await Task.Delay(DatabaseLatency);
        return $"{(File.Exists(RowPath(kind, key)) ? "new" : "old")}:{request}:".PadRight(ValueBytes, '.');
    }

    private async ValueTask<string> ReadAsideAsync(string key, Func<ValueTask<string>> load) => _fusion is null
        ? await _cache.GetStringAsync(key) ?? await FillAsync(key, load)
        : await _fusion.GetOrSetAsync<string>(key, _ => load().AsTask());

    private async ValueTask<string> FillAsync(string key, Func<ValueTask<string>> load)
    {
        var value = await load();
        await _cache.SetStringAsync(key, value, Entry);
        return value;
    }

    private async Task UpdateAsync(string kind, string key)
    {
        await File.WriteAllTextAsync(RowPath(kind, key), "");
        await (kind switch
        {
            "output" => _output.EvictByTagAsync(key, CancellationToken.None).AsTask(),
            "hybrid" => _hybrid.RemoveAsync($"hybrid:{key}").AsTask(),
            _ => _fusion?.RemoveAsync($"item:{key}").AsTask() ?? _cache.RemoveAsync($"item:{key}"),
        });
    }

    /// <summary>Calls a method of the distributed cache, and returns the number of calls. Each blocking caller has a thread.</summary>
    private async Task<int> CallRepeatedlyAsync(string method, int callers, double seconds)
    {
        const string Key = "item:direct";
        var value = new byte[ValueBytes];
        await _cache.SetAsync(Key, value, Entry);
        Func<Task> call = method switch
        {
            "GetAsync" => () => _cache.GetAsync(Key),
            "SetAsync" => () => _cache.SetAsync(Key, value, Entry),
            _ => () => Task.FromResult(_cache.Get(Key)),
        };
        var clock = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, callers).Select(_ =>
            Task.Factory.StartNew(RepeatAsync, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap()));
        return counts.Sum();

        async Task<int> RepeatAsync()
        {
            var count = 0;
            while (clock.Elapsed.TotalSeconds < seconds)
            {
                await call();
                count++;
            }

            return count;
        }
    }
}
