using RedisLib;

namespace Testing.Tests;

/// <summary>Tests the test kit's topology operations against real servers.</summary>
public sealed class TopologyTests(SharedTopologies shared) : IClassFixture<SharedTopologies>
{
    /// <summary>
    /// A key whose slot belongs to the last master in a cluster, so that a test fails if the first master is picked by mistake.
    /// </summary>
    private const string Key = "foo";

    [Theory]
    [NightlyData("sentinel", "replica")]
    [InlineData("cluster", "replica")]
    [NightlyData("raft", "follower")]
    [Trait("Duration", "Long")]
    public async Task A_killed_master_is_replaced_and_rejoins_after_recovery(string name, string roleAfterwards)
    {
        var topology = await shared.HealthyAsync(name);
        var killed = await topology.PrimaryAsync(Key);
        await killed.AskAsync("SET", Key, "taken by its master alone");

        await topology.KillPrimaryAsync(Key);

        Assert.Equal("not answering", killed.Role);
        Assert.False(topology.IsHealthy);
        Assert.NotSame(killed, await topology.PrimaryAsync(Key));
        await killed.RecoverAsync();
        await topology.WaitUntilAsync(_ => killed.Role == roleAfterwards);
        await topology.WaitUntilHealthyAsync();
    }

    [Theory]
    [NightlyData("sentinel", "replica")]
    [NightlyData("cluster", "replica")]
    [InlineData("raft", "follower")]
    [Trait("Duration", "Long")]
    public async Task A_paused_master_is_replaced_and_rejoins_after_recovery(string name, string roleAfterwards)
    {
        var topology = await shared.HealthyAsync(name);
        var paused = await topology.PrimaryAsync(Key);

        await topology.PausePrimaryAsync(Key);

        Assert.Equal("paused", paused.Role);
        Assert.NotSame(paused, await topology.PrimaryAsync(Key));
        await paused.RecoverAsync();
        await topology.WaitUntilAsync(_ => paused.Role == roleAfterwards);
    }

    [Fact]
    public async Task A_master_replica_topology_requires_a_manual_failover()
    {
        var topology = await shared.HealthyAsync("replication");
        var master = await topology.PrimaryAsync();
        var exception = await Assert.ThrowsAsync<NotSupportedException>(topology.KillPrimaryAsync);
        Assert.StartsWith(
            "replication doesn't support automatic failover.", exception.Message, StringComparison.Ordinal);
        Assert.True(master.IsPrimary);

        await master.KillAsync();
        Assert.False(topology.IsServing);
        await topology.FailOverAsync();

        Assert.NotSame(master, await topology.PrimaryAsync());
    }

    [Theory]
    [InlineData("replication")]
    [InlineData("sentinel")]
    [InlineData("cluster")]
    [InlineData("raft")]
    public async Task A_planned_failover_completes_when_another_node_is_the_master(string name)
    {
        var topology = await shared.HealthyAsync(name);
        var before = topology.Primaries;

        await topology.FailOverAsync();

        Assert.Equal(before.Count, topology.Primaries.Count);
        Assert.Single(topology.Primaries.Except(before));
    }

    [Fact]
    public async Task A_partitioned_leader_is_replaced_but_remains_reachable_by_clients()
    {
        var topology = await shared.HealthyAsync("raft");
        var leader = await topology.PrimaryAsync();

        await leader.PartitionAsync();

        Assert.Equal("partitioned", leader.Role);
        Assert.NotSame(leader, await topology.PrimaryAsync());
        Assert.Equal("PONG", (await leader.AskAsync("PING")).AsString());
        await topology.RecoverAsync();
        Assert.Equal("follower", leader.Role);
    }

    [Fact]
    public async Task Without_fault_injection_only_a_Raft_node_can_be_partitioned()
    {
        var topology = await shared.HealthyAsync("sentinel");
        var exception = await Assert.ThrowsAsync<NotSupportedException>(topology.Node("sentinel-1").PartitionAsync);
        Assert.Contains("Call WithFaultInjection()", exception.Message, StringComparison.Ordinal);
        Assert.Contains("Use PauseAsync to make it unreachable to both nodes and clients", exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [NightlyData("replication")]
    [InlineData("sentinel")]
    [NightlyData("cluster")]
    [NightlyData("raft")]
    [Trait("Duration", "Long")]
    public async Task A_topology_recovers_its_data_after_all_nodes_are_stopped(string name)
    {
        var topology = await shared.HealthyAsync(name);
        await using var client = RedisConnection.Create(RedisConnectionString.Parse(topology.Resource.Mode, topology.ConnectionString));
        await client.WriteAsync(Key, "value"u8.ToArray());
        await Task.WhenAll(topology.Nodes.Where(node => node.Role is not null).Select(node => node.StopAsync()));
        Assert.Empty(topology.Primaries);

        await topology.RecoverAsync();

        Assert.Equal("value", (await client.ReadAsync(Key)).Text);
    }

    [Fact]
    public async Task A_command_can_be_sent_to_a_specific_node()
    {
        var topology = await shared.HealthyAsync("replication");
        var master = await topology.PrimaryAsync();
        await master.AskAsync("SET", Key, "value");
        Assert.Equal(2, (await master.AskAsync("WAIT", 2, 0)).AsInt64());
        foreach (var replica in topology.Nodes.Where(node => node.Role == "replica"))
        {
            Assert.Equal("value", (await replica.AskAsync("GET", Key)).AsString());
        }
    }

    [Fact]
    public async Task A_wait_timeout_reports_the_state_and_log_of_every_node()
    {
        var topology = await shared.HealthyAsync("sentinel");
        var timeout = await Assert.ThrowsAsync<TimeoutException>(() =>
            topology.WaitUntilAsync(sentinel => sentinel.Node("sentinel-1").Role == "king", TimeSpan.FromSeconds(1)));
        Assert.Contains(
            """within 1 s: sentinel: sentinel => sentinel.Node("sentinel-1").Role == "king" """.TrimEnd(),
            timeout.Message,
            StringComparison.Ordinal);
        Assert.Contains("sentinel-1: Running, Healthy, role ", timeout.Message, StringComparison.Ordinal);
        Assert.Matches(@"\d\d:\d\d:\d\d\.\d{3} sentinel-sentinel-1: ", timeout.Message);
    }

    [Fact]
    public async Task The_error_for_an_unknown_node_lists_the_available_nodes()
    {
        var topology = await shared.HealthyAsync("replication");
        var unknown = Assert.Throws<ArgumentException>(() => topology.Node("replication-4"));
        Assert.Matches("'replication-4'.*replication-1, replication-2, replication-3", unknown.Message);
    }
}
