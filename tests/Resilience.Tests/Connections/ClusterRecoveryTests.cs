using RedisLib.Administration;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

[Trait("Duration", "Long")]
public sealed class ClusterRecoveryTests
{
    [Fact]
    public async Task A_frozen_shard_recovers_without_errors_on_a_healthy_one()
    {
        await using var servers = await ClusterServers.StartAsync(
            new RedisProcessOptions { ConfigLines = ["cluster-require-full-coverage no"] });
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var app = await ClientApp.ConnectAsync(string.Join(',', servers.DataNodes.Select(node => node.Endpoint)));
        var subscriptions = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => app.SubscribeAsync()));
        var frozen = await app.Database.IdentifyEndpointAsync("a");
        Assert.NotEqual(frozen, await app.Database.IdentifyEndpointAsync("b"));

        servers.DataNodes.Single(node => node.Endpoint.ToString() == frozen!.ToString()).Pause();
        await app.LogsAsync("unresponsive");

        // This command is still running when the frozen shard's connection is closed.
        await app.Database.ExecuteAsync("BLPOP", (RedisKey)"b", 3.5);
        await app.WritesAsync("a");
        await Task.WhenAll(subscriptions.Select(receives => receives()));
    }
}
