using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Testing.Tests;

/// <summary>Tests using the test kit from a library's tests, which need a topology and its connection string but no app.</summary>
public sealed class LibraryTests
{
    [Fact]
    public async Task A_library_connects_to_a_topology_and_follows_its_failover()
    {
        await using var application = await TestApplication.StartAsync(app => app.AddRedis("cache").WithReplication());
        var cache = application.Topology("cache");
        await using var redis = await ConnectionMultiplexer.ConnectAsync(cache.ConnectionString);
        await redis.GetDatabase().StringSetAsync("order", "one book");

        await cache.FailOverAsync();

        Assert.Equal("one book", await redis.GetDatabase().StringGetAsync("order"));
    }
}
