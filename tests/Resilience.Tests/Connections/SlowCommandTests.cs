using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

[Trait("Duration", "Long")]
public sealed class SlowCommandTests
{
    [Fact]
    public Task A_slow_command_within_its_timeout_succeeds() => Task.WhenAll(
        BlockAsync("", seconds: 4),
        BlockAsync("syncTimeout=30000", seconds: 7),
        BlockAsync("asyncTimeout=30000", seconds: 7),
        BlockAsync("syncTimeout=30000,asyncTimeout=1000", seconds: 7, synchronous: true));

    [Fact]
    public async Task A_large_reply_that_is_still_arriving_keeps_its_connection()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address + ",allowAdmin=true");
        await app.Database.StringSetRangeAsync("large", 20_000_000, "x");
        var id = (long)await app.Database.ExecuteAsync("CLIENT", "ID");

        proxy.BytesPerSecond = 3_000_000;
        await Assert.ThrowsAsync<RedisTimeoutException>(() => app.Database.StringGetAsync("large"));
        await app.WritesAsync();

        Assert.Equal(id, (long)await app.Database.ExecuteAsync("CLIENT", "ID"));
    }

    [Fact]
    public async Task A_server_that_stalls_for_longer_than_the_timeout_keeps_its_connection()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address);

        server.Pause();
        await WaitForAddressChecksAsync(proxy, count: 3);
        server.Resume();
        await app.WritesAsync();

        Assert.Equal(1, app.Client.GetCounters().Interactive.SocketCount);
    }

    [Fact]
    public async Task Writes_that_wait_for_a_paused_server_are_not_discarded()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address);
        await using var admin = await ConnectionMultiplexer.ConnectAsync($"{server.Endpoint},allowAdmin=true");

        await admin.GetDatabase().ExecuteAsync("CLIENT", "PAUSE", 60_000, "WRITE");
        await Task.WhenAny(Task.WhenAll(app.Database.StringSetAsync("late", 1), WaitForAddressChecksAsync(proxy, count: 2)));
        await admin.GetDatabase().ExecuteAsync("CLIENT", "UNPAUSE");
        await app.WritesAsync();

        Assert.True(await app.Database.KeyExistsAsync("late"));
    }

    /// <summary>Waits until the watchdog has started a number of checks. Each opens as many connections as the app has.</summary>
    private static Task WaitForAddressChecksAsync(TcpProxy proxy, int count)
    {
        var connections = proxy.Accepted;
        return Eventually.Is(() => proxy.Accepted > connections * count, TimeSpan.FromSeconds(30));
    }

    // To the client, a blocking command looks the same as a long script, but it uses no CPU.
    private static async Task BlockAsync(string settings, int seconds, bool synchronous = false)
    {
        await using var server = await RedisProcess.StartAsync();
        await using var app = await ClientApp.ConnectAsync($"{server.Endpoint},{settings}");

        var reply = synchronous
            ? Task.Run(() => app.Database.Execute("BLPOP", "list", seconds))
            : app.Database.ExecuteAsync("BLPOP", "list", seconds);

        Assert.True((await reply).IsNull);
    }
}
