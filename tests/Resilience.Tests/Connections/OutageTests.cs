using TestServers;

namespace Resilience.Tests.Connections;

public sealed class OutageTests
{
    [Fact]
    public async Task Commands_fail_fast_only_in_an_outage_and_only_if_the_app_asks()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address, failsFast: true);
        await using var patient = await ClientApp.ConnectAsync(proxy.Address);
        await using var library = await ClientApp.ConnectAsync(proxy.Address, ClientKind.BeforeBuild, failsFast: true);
        var receives = await app.SubscribeAsync();
        proxy.Rejects = true;
        proxy.ResetAll();
        await Eventually.Is(() => !app.Client.IsConnected);
        var queued = app.Database.StringIncrementAsync("count");
        proxy.Rejects = false;
        Assert.Equal(1, await queued);

        proxy.Rejects = true;
        proxy.ResetAll();
        await Task.WhenAll(app.FailsFastAsync(), library.FailsFastAsync(), patient.LogsAsync("unavailable"));
        queued = patient.Database.StringIncrementAsync("count");
        proxy.Rejects = false;

        Assert.Equal(2, await queued);
        await Task.WhenAll(app.WritesAsync(), library.WritesAsync(), receives());
    }

    [Fact]
    public async Task Commands_with_a_short_timeout_are_still_queued()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync($"{proxy.Address},syncTimeout=1000", failsFast: true);

        proxy.Rejects = true;
        proxy.ResetAll();
        await app.LogsAsync("unavailable");

        Assert.Contains("backlog", (await Assert.ThrowsAnyAsync<Exception>(() => app.Database.KeyDeleteAsync("lock"))).Message);
    }

    [Fact]
    public async Task A_library_can_subscribe_before_its_first_connection()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint) { Rejects = true };
        await using var app = await ClientApp.ConnectAsync(
            $"{proxy.Address},abortConnect=false,connectRetry=1,connectTimeout=1000", ClientKind.BeforeBuild, failsFast: true);

        var subscribing = app.SubscribeAsync();
        proxy.Rejects = false;

        await (await subscribing)();
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Connections_that_are_accepted_but_never_answered_fail_fast()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync($"{proxy.Address},syncTimeout=2000", failsFast: true);

        proxy.DropReplies(newConnections: true);
        await app.LogsAsync("unresponsive");
        await app.FailsFastAsync();
        proxy.DropReplies();

        await app.WritesAsync();
    }
}
