using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

[Trait("Duration", "Long")]
public sealed class CommandTimeoutTests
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
    public async Task Silence_is_detected_while_transactions_keep_arriving()
    {
        await using var server = await RedisProcess.StartAsync();
        using var link = new Link(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(link.Address);
        await SendAsync();

        link.Silence();

        await Eventually.Is(() => SendAsync().WaitAsync(TimeSpan.FromMilliseconds(500)), TimeSpan.FromSeconds(30));

        Task<bool> SendAsync()
        {
            var transaction = app.Database.CreateTransaction();
            _ = transaction.StringIncrementAsync("count");
            return transaction.ExecuteAsync();
        }
    }
}
