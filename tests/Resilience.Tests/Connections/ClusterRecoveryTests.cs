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

    [Fact]
    public async Task A_primary_without_slots_does_not_count_as_the_successor_of_a_stalled_shard()
    {
        await using var servers = await ClusterServers.StartAsync(new RedisProcessOptions(), replicasPerMaster: 0);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var empty = await RedisProcess.StartAsync("cluster-enabled yes");
        await using var app = await ClientApp.ConnectAsync(
            string.Join(',', servers.DataNodes.Append(empty).Select(node => node.Endpoint)) + ",syncTimeout=3000");
        var owner = (await app.Database.IdentifyEndpointAsync("a"))!;
        var stalled = servers.DataNodes.Single(node => $"{node.Endpoint}" == $"{owner}");
        await using var admin = await ConnectionMultiplexer.ConnectAsync($"{stalled.Endpoint},allowAdmin=true");

        // The second write times out after the connection has been silent for longer than SilenceTimeout.
        await admin.GetServer(owner).ExecuteAsync("CLIENT", "PAUSE", 60_000, "WRITE");
        await Task.WhenAny(app.Database.StringSetAsync("{a}first", 1));
        await Task.WhenAny(app.Database.StringSetAsync("{a}second", 1));
        await admin.GetServer(owner).ExecuteAsync("CLIENT", "UNPAUSE");

        await app.WritesAsync("a");
        Assert.True(await app.Database.KeyExistsAsync("{a}first"));
    }
}
