using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using TestServers;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

namespace Libraries.DotNet;

/// <summary>Compatibility tests for distributed caching libraries.</summary>
internal static class Caches
{
    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromMinutes(5) };

    public static IEnumerable<Library> All { get; } =
    [
        Library.Of("Microsoft.Extensions.Caching.StackExchangeRedis", typeof(RedisCache), DistributedCacheAsync),
        Library.Of("Microsoft.Extensions.Caching.Hybrid", typeof(HybridCacheOptions), HybridCacheAsync),
        Library.Of("ZiggyCreatures.FusionCache", typeof(FusionCache), FusionCacheAsync),
    ];

    private static async Task DistributedCacheAsync(TestDeployment deployment)
    {
        await using var services = ServicesWithCache(deployment).BuildServiceProvider();
        var cache = services.GetRequiredService<IDistributedCache>();

        await cache.SetStringAsync("greeting", "hello", Sliding);
        await deployment.FailOverAsync();
        await Eventually.Is(async () => await cache.GetStringAsync("greeting") == "hello");
        await cache.RefreshAsync("greeting");
        await Eventually.Is(async () =>
        {
            await cache.RemoveAsync("greeting");
            return await cache.GetStringAsync("greeting") is null;
        });
    }

    private static async Task HybridCacheAsync(TestDeployment deployment)
    {
        await using var first = ServicesWithHybridCache(deployment);
        await using var second = ServicesWithHybridCache(deployment);

        var made = await first.GetRequiredService<HybridCache>().GetOrCreateAsync("number", _ => ValueTask.FromResult(1));
        await deployment.FailOverAsync();

        // The second instance bypasses its local cache, so it must get the value from Redis.
        await Eventually.Is(async () => await second.GetRequiredService<HybridCache>().GetOrCreateAsync(
            "number", _ => ValueTask.FromResult(2), new HybridCacheEntryOptions { Flags =
                HybridCacheEntryFlags.DisableLocalCache | HybridCacheEntryFlags.DisableDistributedCacheWrite }) == made);
    }

    private static async Task FusionCacheAsync(TestDeployment deployment)
    {
        await using var first = ServicesWithFusionCache(deployment);
        await using var second = ServicesWithFusionCache(deployment);
        var (one, other) = (first.GetRequiredService<IFusionCache>(), second.GetRequiredService<IFusionCache>());

        await one.SetAsync("price", 1);
        await Eventually.Is(async () => await other.GetOrDefaultAsync("price", 0) == 1);
        await deployment.FailOverAsync();

        // The backplane notifies the second instance that its local copy is stale.
        await Eventually.Is(async () =>
        {
            await one.SetAsync("price", 2);
            return await other.GetOrDefaultAsync("price", 0) == 2;
        });
    }

    private static IServiceCollection ServicesWithCache(TestDeployment deployment) =>
        new ServiceCollection().AddStackExchangeRedisCache(options => options.Configuration = deployment.ConnectionString);

    private static ServiceProvider ServicesWithHybridCache(TestDeployment deployment)
    {
        var services = ServicesWithCache(deployment);
        services.AddHybridCache();
        return services.BuildServiceProvider();
    }

    private static ServiceProvider ServicesWithFusionCache(TestDeployment deployment)
    {
        var services = ServicesWithCache(deployment);
        services.AddFusionCache()
            .WithSerializer(new FusionCacheSystemTextJsonSerializer())
            .WithRegisteredDistributedCache()
            .WithBackplane(new RedisBackplane(new RedisBackplaneOptions { Configuration = deployment.ConnectionString }));
        return services.BuildServiceProvider();
    }
}
