using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Administration;
using StackExchange.Redis;
using TestServers;

namespace HealthChecks.Tests;

public sealed class ClusterTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_app_is_healthy_exactly_while_the_primary_of_every_shard_responds()
    {
        // With this setting, the surviving nodes report a working cluster even when a shard is down.
        await using var servers = await ClusterServers.StartAsync(configLines: "cluster-require-full-coverage no");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        using var app = ClientApp.Create(servers.DataNodes.Select(node => node.Endpoint));
        await app.WaitUntilAsync(HealthStatus.Healthy);
        await using var observer = await ConnectionMultiplexer.ConnectAsync($"{servers.DataNodes[0].Endpoint},allowAdmin=true");
        var layout = await observer.GetServers()[0].ClusterNodesAsync();
        var shards = layout!.Nodes.Where(node => !node.IsReplica)
            .Select(node => (Primary: Find(node.EndPoint), Replica: Find(node.Children.Single().EndPoint))).ToArray();

        await shards[0].Replica.KillAsync();
        await app.WaitUntilHealthyWithoutAsync(shards[0].Replica.Endpoint);

        await shards[1].Primary.KillAsync();
        await app.WaitUntilHealthyWithoutAsync(shards[1].Primary.Endpoint);

        await shards[0].Primary.KillAsync();
        Assert.Equal(HealthStatus.Unhealthy, (await app.CheckAsync()).Status);

        await Task.WhenAll(servers.DataNodes.Where(node => node.IsRunning).Select(node => node.KillAsync()));
        Assert.Equal(HealthStatus.Unhealthy, (await app.CheckAsync()).Status);

        await Task.WhenAll(servers.DataNodes.Select(node => node.RestartAsync()));
        await app.WaitUntilAsync(HealthStatus.Healthy);

        RedisProcess Find(System.Net.EndPoint? address) => servers.DataNodes.Single(node => $"{node.Endpoint}" == $"{address}");
    }

    [Fact]
    public async Task A_first_endpoint_that_has_not_joined_the_cluster_is_ignored()
    {
        await using var outsider = await ClusterServers.StartAsync(masters: 1, replicasPerMaster: 0);
        await using var servers = await ClusterServers.StartAsync(replicasPerMaster: 0);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        using var app = ClientApp.Create(outsider.DataNodes.Concat(servers.DataNodes).Select(node => node.Endpoint));

        await Eventually.Is(() => app.Client.GetDatabase().StringSetAsync("key", "value"));
        await Eventually.Is(async () => (await app.CheckAsync()).Status == HealthStatus.Healthy);
    }
}
