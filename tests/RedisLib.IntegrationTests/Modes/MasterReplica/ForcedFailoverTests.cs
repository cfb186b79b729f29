using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.MasterReplica;

public sealed class ForcedFailoverTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task The_old_master_keeps_its_writes_until_it_is_demoted()
    {
        await using var topology = await StartAsync();
        var administrator = (IReplicationAdministrator)topology.Administrator;
        var (old, promoted) = (topology.Servers.DataNodes[0].Endpoint, topology.Servers.DataNodes[2].Endpoint);

        Assert.Equal(new FailoverResult(old, promoted, MayHaveLostWrites: true), await administrator.ForceFailOverAsync(promoted, None));
        await topology.RunAsync(old, RedisCommand.Create("SET", "lost", "value"));

        var description = await administrator.DescribeAsync(None);
        Assert.Equal([promoted], description.Masters);
        Assert.Equal([topology.Servers.DataNodes[1].Endpoint], description.Replicas);
        Assert.Equal(promoted, await topology.WriteToAnotherMasterAsync(old));
        await AssertFailsAsync("holds data that", administrator.FormAsync(None));
        var statistics = await topology.RunAsync(old, RedisCommand.Create("INFO", "commandstats"));
        Assert.DoesNotContain("client|pause", statistics.AsString(), StringComparison.Ordinal);
        await AssertFailsAsync("it is the current primary", administrator.DemoteAsync(promoted, None));
        await AssertFailsAsync("isn't a node of this topology", administrator.DemoteAsync(old with { Port = 1 }, None));
        Assert.True(await HasKeyAsync(topology, old, "lost"));

        await administrator.DemoteAsync(old, None);
        await administrator.DemoteAsync(old, None);

        Assert.Equal(TopologyHealth.Healthy, (await administrator.DescribeAsync(None)).Health);
        Assert.False(await HasKeyAsync(topology, old, "lost"));
        Assert.True(await HasKeyAsync(topology, old, "key"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Duration", "Long")]
    public async Task A_paused_or_dead_master_is_replaced(bool isPaused)
    {
        await using var topology = await StartAsync();
        var administrator = (IReplicationAdministrator)topology.Administrator;
        var (old, eligible) = (topology.Servers.DataNodes[0], topology.Servers.DataNodes[2].Endpoint);
        await topology.RunAsync(topology.Servers.DataNodes[1].Endpoint, RedisCommand.Create("CONFIG", "SET", "replica-priority", 0));
        if (isPaused)
        {
            old.Pause();
        }
        else
        {
            await old.KillAsync();
        }

        var result = await administrator.ForceFailOverAsync(null, None);

        Assert.Equal(new FailoverResult(old.Endpoint, eligible, MayHaveLostWrites: true), result);
        Assert.Equal(eligible, (await administrator.DescribeAsync(None)).Nodes[1].MasterEndpoint);
        Assert.True(await HasKeyAsync(topology, eligible, "key"));
        await AssertFailsAsync("it isn't responding", administrator.DemoteAsync(old.Endpoint, None));
    }

    [Fact]
    public async Task The_old_master_does_not_take_over_when_the_promoted_node_dies()
    {
        await using var topology = await StartAsync();
        var administrator = (IReplicationAdministrator)topology.Administrator;
        var first = await administrator.ForceFailOverAsync(null, None);
        await topology.RunAsync(first.NewMaster, RedisCommand.Create("SET", "newer", "value"));
        var remaining = Assert.Single((await administrator.DescribeAsync(None)).Replicas);
        await Eventually.Is(() => HasKeyAsync(topology, remaining, "newer"));

        await topology.Server(first.NewMaster).KillAsync();

        Assert.Empty((await administrator.DescribeAsync(None)).Masters);
        await AssertFailsAsync("the primary isn't responding", administrator.DemoteAsync(first.OldMaster, None));
        await AssertFailsAsync("was replaced by a forced failover", administrator.FailOverAsync(null, None));
        Assert.Equal(remaining, (await administrator.ForceFailOverAsync(null, None)).NewMaster);
        await administrator.DemoteAsync(first.OldMaster, None);
        Assert.True(await HasKeyAsync(topology, first.OldMaster, "newer"));
    }

    [Fact]
    public async Task An_operator_can_return_to_the_old_master_with_REPLICAOF()
    {
        await using var topology = await StartAsync(replicas: 1);
        var (old, promoted, _) = await ((IReplicationAdministrator)topology.Administrator).ForceFailOverAsync(null, None);

        await topology.RunAsync(promoted, RedisCommand.Create("REPLICAOF", old.Host, old.Port));

        Assert.Equal([old], (await topology.Administrator.DescribeAsync(None)).Masters);
    }

    [Fact]
    public async Task A_busy_node_is_still_promoted_or_demoted()
    {
        await using var topology = await StartAsync(replicas: 1);
        var administrator = (IReplicationAdministrator)topology.Administrator;
        var (old, replica) = (topology.Servers.DataNodes[0].Endpoint, topology.Servers.DataNodes[1].Endpoint);

        await topology.StallAsync(replica);
        Assert.Equal(replica, (await administrator.ForceFailOverAsync(null, None)).NewMaster);
        await topology.StallAsync(old);
        await administrator.DemoteAsync(old, None);

        Assert.Equal("slave", (await topology.RunAsync(old, RedisCommand.Create("ROLE"))).AsArray()[0].AsString());
    }

    private static async Task<FormedTopology> StartAsync(int replicas = 2)
    {
        var topology = await FormedTopology.CreateAsync(await MasterReplicaServers.StartAsync(replicas), TestTimeouts.WithLongTimeouts);
        await topology.WriteAsync("key", "value");
        await topology.WaitForReplicationAsync();
        return topology;
    }

    private static async Task<bool> HasKeyAsync(FormedTopology topology, RedisEndpoint node, string key) =>
        (await topology.RunAsync(node, RedisCommand.Create("EXISTS", key))).AsInt64() == 1;

    private static async Task AssertFailsAsync(string message, Task operation) => Assert.Contains(
        message, (await Assert.ThrowsAsync<RedisAdministrationException>(() => operation)).Message, StringComparison.Ordinal);
}
