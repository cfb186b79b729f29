using RedisTopologies.Testing;

namespace Testing.Tests;

public sealed class ResizeTests
{
    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_test_can_replace_a_shard_and_read_the_warnings_of_a_resize()
    {
        await using var app = await TestApplication.StartAsync(builder =>
            builder.AddRedis("cache").WithCluster(cluster => cluster.WithSpareNodes(2)));
        var cache = app.Topology("cache");

        await cache.AddShardAsync();
        await cache.RemoveShardAsync(cache.Node("cache-1"));

        Assert.Equal(["cache-2", "cache-3", "cache-7"], cache.Primaries.Select(master => master.Name));
        var rejected = await Assert.ThrowsAsync<InvalidOperationException>(() => cache.RemoveShardAsync());
        Assert.Contains("must keep 3 shards", rejected.Message, StringComparison.Ordinal);
        await cache.RecoverAsync();
        Assert.Null(cache.Node("cache-1").Role);
        Assert.DoesNotContain("evicted", cache.LastResizeMessage, StringComparison.Ordinal);

        var adding = cache.AddShardAsync();
        while (!adding.IsCompleted)
        {
            await EvictKeyAsync(cache.Node("cache-2"));
        }

        await adding;
        Assert.Matches("Warning: .*cache-2 evicted", cache.LastResizeMessage);
    }

    /// <summary>Evicts a key from the middle of the second master's slots, which stays with that master in every resize.</summary>
    private static async Task EvictKeyAsync(TestNode master)
    {
        await master.AskAsync("SET", "z", 1);
        await master.AskAsync("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", 1);
        await master.AskAsync("CONFIG", "SET", "maxmemory", 0);
    }
}
