using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

public sealed class ClusterAdministratorTests
{
    [Fact]
    public async Task Nodes_become_a_cluster_with_all_slots_served()
    {
        await using var servers = await ClusterServers.StartAsync(password: "secret");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal(servers.DataNodes.Take(3).Select(node => node.Endpoint), description.Masters);
        Assert.Equal(3, description.Replicas.Count);
        Assert.Equal(
            HashSlot.Count,
            description.Nodes.Where(node => node.Role == NodeRole.Master).Sum(node => node.Slots.Sum(slots => slots.Count)));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Forming_again_after_a_failover_and_a_restart_of_everything_keeps_the_roles()
    {
        await using var servers = await ClusterServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var replica = servers.DataNodes[3].Endpoint;
        var result = await administrator.FailOverAsync(replica, CancellationToken.None);

        foreach (var node in servers.DataNodes)
        {
            await node.RestartAsync();
        }

        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(replica, result.NewMaster);
        Assert.Contains(replica, description.Masters);
        Assert.Contains(result.OldMaster, description.Replicas);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
    }

    /// <summary>A master stays marked as failed for twice the node timeout. Its replica rejects a failover during that time.</summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_failover_waits_until_the_replica_sees_that_its_master_has_recovered()
    {
        await using var servers = await ClusterServers.StartAsync(configLines: "cluster-replica-no-failover yes");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var replica = new NodeConnection(new() { Endpoint = servers.DataNodes[3].Endpoint });
        var master = await FindMasterAsync(servers, replica);

        master.Pause();
        await Eventually.Is(async () => !(await replica.ExecuteAsync(RedisCommand.Create("CLUSTER", "INFO"))).AsString()
            .Contains("cluster_slots_fail:0", StringComparison.Ordinal));
        master.Resume();
        var result = await administrator.FailOverAsync(replica.Endpoint, CancellationToken.None);

        Assert.Equal(new FailoverResult(master.Endpoint, replica.Endpoint, MayHaveLostWrites: false), result);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_failover_reports_possible_loss_if_the_replica_is_promoted_without_the_last_write()
    {
        await using var servers = await ClusterServers.StartAsync(configLines: "cluster-node-timeout 60000");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var replica = new NodeConnection(new() { Endpoint = servers.DataNodes[3].Endpoint });
        await using var master = new NodeConnection(new() { Endpoint = (await FindMasterAsync(servers, replica)).Endpoint });
        await master.WaitUntilConnectedAsync();

        // The paused replica doesn't apply the write, so the failover waits until the replica is promoted without it.
        await replica.ExecuteAsync(RedisCommand.Create("CLIENT", "PAUSE", 60_000, "WRITE"));
        await master.ExecuteAsync(RedisCommand.Create("FUNCTION", "FLUSH"));
        var failover = administrator.FailOverAsync(replica.Endpoint, CancellationToken.None);
        await Eventually.Is(() => servers.DataNodes[3].Log.Contains("for paused master", StringComparison.Ordinal));
        await replica.ExecuteAsync(RedisCommand.Create("CLUSTER", "FAILOVER", "TAKEOVER"));
        await replica.ExecuteAsync(RedisCommand.Create("CLIENT", "UNPAUSE"));

        Assert.True((await failover).MayHaveLostWrites);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_failover_reports_possible_loss_if_the_master_never_responds()
    {
        await using var servers = await ClusterServers.StartAsync(configLines: "cluster-node-timeout 5000");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var replica = new NodeConnection(new() { Endpoint = servers.DataNodes[3].Endpoint });
        var master = await FindMasterAsync(servers, replica);

        master.Pause();
        var result = await administrator.FailOverAsync(replica.Endpoint, CancellationToken.None);

        Assert.Equal(new FailoverResult(master.Endpoint, replica.Endpoint, MayHaveLostWrites: true), result);
    }

    [Fact]
    public async Task Two_formed_clusters_are_not_merged()
    {
        await using var one = await ClusterServers.StartAsync(masters: 3, replicasPerMaster: 0);
        await using var two = await ClusterServers.StartAsync(masters: 3, replicasPerMaster: 0);
        foreach (var servers in new[] { one, two })
        {
            await using var administrator = TopologyAdministrator.Create(servers.Specification);
            await administrator.FormAsync(CancellationToken.None);
        }

        await using var both = TopologyAdministrator.Create(
            one.Specification with { DataNodes = [.. one.Specification.DataNodes, .. two.Specification.DataNodes] });

        var exception = await Assert.ThrowsAsync<RedisAdministrationException>(() => both.FormAsync(CancellationToken.None));
        Assert.Contains("different clusters", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_without_cluster_mode_is_rejected()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 2);
        await using var administrator = TopologyAdministrator.Create(servers.Specification with { Mode = RedisMode.Cluster });

        var exception = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));
        Assert.Contains("cluster-enabled", exception.Message, StringComparison.Ordinal);
    }

    private static async Task<RedisProcess> FindMasterAsync(ClusterServers servers, NodeConnection replica)
    {
        await replica.WaitUntilConnectedAsync();
        var port = (await replica.ExecuteAsync(RedisCommand.Create("ROLE"))).AsArray()[2].AsInt64();
        return servers.DataNodes.Single(node => node.Endpoint.Port == port);
    }
}
