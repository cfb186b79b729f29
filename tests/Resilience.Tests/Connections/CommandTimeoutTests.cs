using TestServers;

namespace Resilience.Tests.Connections;

[Trait("Duration", "Long")]
public sealed class CommandTimeoutTests
{
    [Fact]
    public async Task Silence_is_detected_while_transactions_keep_arriving()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address);
        await SendAsync();

        proxy.DropReplies();

        await Eventually.Is(() => SendAsync().WaitAsync(TimeSpan.FromMilliseconds(500)), TimeSpan.FromSeconds(30));

        Task<bool> SendAsync()
        {
            var transaction = app.Database.CreateTransaction();
            _ = transaction.StringIncrementAsync("count");
            return transaction.ExecuteAsync();
        }
    }
}
