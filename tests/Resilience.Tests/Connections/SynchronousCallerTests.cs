using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

public sealed class SynchronousCallerTests
{
    [Fact]
    public async Task A_failure_does_not_shorten_the_timeout_of_the_next_command()
    {
        await using var server = await RedisProcess.StartAsync();
        using var link = new Link(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(link.Address);
        link.Silence();
        await app.LogsAsync("unresponsive");

        Assert.Throws<RedisCommandException>(() => app.Client.GetServer(link.Address).FlushDatabase());

        Assert.Equal(5000, app.Client.TimeoutMilliseconds);
    }

    [Fact]
    public async Task Silence_is_detected_while_conditional_transactions_hold_the_connection()
    {
        await using var server = await RedisProcess.StartAsync();
        using var link = new Link(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(link.Address, ClientKind.BeforeBuild);
        link.Silence();

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Eventually.Is(
            () => Task.Run(() => !app.Database.LockExtend("lock", "token", TimeSpan.FromMinutes(1))), TimeSpan.FromSeconds(40))));
    }
}
