using RedisLib.Administration;
using TestServers;

namespace Resilience.Tests.Connections;

[Trait("Duration", "Long")]
public sealed class SentinelRecoveryTests
{
    [Fact]
    public async Task Writes_and_subscriptions_leave_a_frozen_primary()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var app = await ClientApp.ConnectAsync(
            $"{string.Join(',', servers.Sentinels.Select(node => node.Endpoint))},serviceName={SentinelServers.ServiceName}");
        var receives = await app.SubscribeAsync();

        servers.DataNodes[0].Pause();
        await Eventually.Is(() => servers.DataNodes[1].Log.Contains("MASTER MODE", StringComparison.Ordinal), TimeSpan.FromMinutes(1));

        await Task.WhenAll(app.WritesAsync(), receives());
    }
}
