using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Caches;

/// <summary>Runs with HybridCache 9 and 11.</summary>
public sealed class HybridCacheTests
{
    private static readonly HybridCacheEntryOptions RedisOnly = new() { Flags = HybridCacheEntryFlags.DisableLocalCache };

    [Fact]
    public async Task A_failure_does_not_skip_the_other_keys_and_tags_of_a_removal()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint);
        var cache = app.Get<HybridCache>();
        string[] keys = ["item:1", "item:2", "item:3"];
        await Task.WhenAll(keys.Select(key => cache.SetAsync(key, "old").AsTask()));

        await redis.RejectWritesAsync();
        await Assert.ThrowsAsync<RedisServerException>(() => cache.RemoveAsync(keys).AsTask());
        await Assert.ThrowsAsync<RedisServerException>(() => cache.RemoveByTagAsync(["tag1", "tag2"]).AsTask());
        await redis.RejectWritesAsync(false);

        await Eventually.Is(async () => await redis.RunAsync("EXISTS item:1 item:2 item:3") == ":0");
        await Eventually.Is(async () => await redis.RunAsync("EXISTS __MSFT_HCT__tag1 __MSFT_HCT__tag2") == ":2");
    }

    [Fact]
    public async Task Only_a_failed_update_of_a_declared_key_throws_and_deletes_the_old_value()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint);
        var cache = app.Get<HybridCache>();
        await Task.WhenAll(cache.SetAsync("item:1", "old").AsTask(), cache.SetAsync("other", "old").AsTask());

        await redis.RejectWritesAsync();
        await cache.SetAsync("other", "new");
        await Assert.ThrowsAsync<RedisServerException>(() => cache.SetAsync("item:1", "new").AsTask());
        await redis.RejectWritesAsync(false);
        await app.Host.StopAsync();

        Assert.Equal((":0", ":1"), (await redis.RunAsync("EXISTS item:1"), await redis.RunAsync("EXISTS other")));
    }

    [Fact]
    public async Task A_fill_during_a_fault_does_not_delete_the_stored_entry()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync($"{redis.Endpoint},syncTimeout=60000", CacheApp.Impatient);
        var cache = app.Get<HybridCache>();
        await cache.SetAsync("item:1", "stored", RedisOnly);

        redis.Pause();
        Assert.Equal("loaded", await cache.GetOrCreateAsync("item:1", _ => ValueTask.FromResult("loaded"), RedisOnly));
        redis.Resume();

        // Read without HybridCache, because a miss would start another fill. Stopping the host replays any queued removal.
        await Eventually.Is(async () => await app.Cache.GetAsync("item:1") is not null);
        await app.Host.StopAsync();
        Assert.DoesNotMatch("cmdstat_(unlink|del)", await redis.ReadCommandStatisticsAsync());
    }

    [Fact]
    public async Task The_app_gets_one_instance()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, options => options.CacheKeyPrefixes.Clear(),
            builder => builder.Services.AddSingleton<Catalog>());

        Assert.Same(app.Get<Catalog>().Cache, app.Get<HybridCache>());
    }

    public sealed record Catalog(HybridCache Cache);
}
