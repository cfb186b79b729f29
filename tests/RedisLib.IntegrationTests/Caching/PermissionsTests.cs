using Microsoft.Extensions.Caching.Distributed;
using RedisLib.Caching;
using RedisLib.IntegrationTests.Modes;
using RedisLib.Locks;

namespace RedisLib.IntegrationTests.Caching;

/// <summary>Verifies that the ACL permissions listed in docs/reference/client.md are also sufficient for the caches and locks.</summary>
public sealed class PermissionsTests
{
    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task Caches_and_locks_work_for_a_non_admin_user_limited_to_their_key_prefix(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        foreach (var server in topology.Servers.DataNodes)
        {
            await topology.RunAsync(
                server.Endpoint,
                RedisCommand.Create("ACL", "SETUSER", "shop", "on", ">secret", "~shop:*", "+@all", "-@admin", "-@dangerous"));
        }

        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(topology.Servers)
                .WithLongTimeouts() with { User = "shop", Password = "secret", SentinelPassword = "" });
        var cache = new RedisDistributedCache(connection, "shop:", TimeProvider.System);
        var store = new RedisOutputCacheStore(connection, "shop:", TimeProvider.System);

        await cache.SetAsync("key", [1], new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromHours(1) });
        await cache.RefreshAsync("key");
        Assert.Equal([1], await cache.GetAsync("key"));
        await cache.RemoveAsync("key");
        await store.SetAsync("page", [1], ["tag"], TimeSpan.FromHours(1), CancellationToken.None);
        await store.EvictByTagAsync("tag", CancellationToken.None);
        Assert.Null(await store.GetAsync("page", CancellationToken.None));
        await using var held = await new RedisLocks(connection) { InstanceName = "shop:" }
            .TryAcquireAsync("orders", TimeSpan.FromSeconds(10), TimeSpan.Zero);
        Assert.NotNull(held);
    }
}
