using RedisTopologies.Resilience.Caches;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Caches;

public sealed class AppErrorTests
{
    [Fact]
    public async Task A_queued_command_whose_connection_the_client_closes_is_not_an_error_of_the_app()
    {
        var redis = await ConnectionMultiplexer.ConnectAsync(
            $"127.0.0.1:{FreePorts.Next()},abortConnect=false,connectTimeout=100,asyncTimeout=60000");
        var queued = redis.GetDatabase().StringGetAsync("key");

        await redis.DisposeAsync();

        Assert.False((await Assert.ThrowsAsync<ObjectDisposedException>(() => queued)).IsAppError());
        Assert.True(new ObjectDisposedException("cache").IsAppError());
    }
}
