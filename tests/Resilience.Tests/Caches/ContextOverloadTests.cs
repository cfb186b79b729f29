using Microsoft.Extensions.Caching.Hybrid;
using TestServers;

namespace Resilience.Tests.Caches;

/// <summary>Tests the resilience package with the overloads that HybridCache 11 adds, whose factories receive a context.</summary>
public sealed class ContextOverloadTests
{
    [Fact]
    public async Task A_factory_with_a_context_fills_the_memory_tier_and_fails_open()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(
            $"{redis.Endpoint},syncTimeout=60000", options => options.CacheTimeout = TimeSpan.FromSeconds(2));
        var cache = app.Get<HybridCache>();
        await cache.SetAsync("item:1", "stored", new() { Flags = HybridCacheEntryFlags.DisableLocalCache });
        Assert.Equal("stored", await LoadAsync("item:1"));

        redis.Pause();

        Assert.Equal(("stored", "loaded"), (await LoadAsync("item:1"), await LoadAsync("item:2")));

        // Resume the server, because disposing of a connection to a paused server blocks until syncTimeout elapses.
        redis.Resume();

        Task<string> LoadAsync(string key) =>
            cache.GetOrCreateAsync(key, (_, _) => ValueTask.FromResult("loaded")).AsTask().WaitAsync(CacheApp.Patient);
    }
}
