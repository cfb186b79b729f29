using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Modes.Sentinel;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Sentinel;

public sealed class SentinelAdministratorTests
{
    [Fact]
    public async Task Servers_and_sentinels_form_a_monitored_topology()
    {
        await using var servers = await SentinelServers.StartAsync(password: "secret");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([servers.DataNodes[0].Endpoint], description.Masters);
        Assert.Equal(6, description.Nodes.Count);
    }

    [Fact]
    public async Task A_failover_promotes_the_requested_replica_and_all_sentinels_agree()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var requested = servers.DataNodes[2].Endpoint;

        var result = await administrator.FailOverAsync(requested, CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(new FailoverResult(servers.DataNodes[0].Endpoint, requested), result);
        Assert.Equal([requested], description.Masters);
        Assert.All(description.Nodes.Where(node => node.Role == NodeRole.Sentinel), node => Assert.Equal(requested, node.MasterEndpoint));
    }

    [Fact]
    public async Task A_failover_waits_for_one_that_is_in_progress()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var sentinel = new NodeConnection(new() { Endpoint = servers.Sentinels[0].Endpoint });
        var failover = RedisCommand.Create("SENTINEL", "FAILOVER", SentinelServers.ServiceName);
        await Eventually.Is(async () => !(await sentinel.SendAsync(failover)).IsError);

        var result = await administrator.FailOverAsync(null, CancellationToken.None);

        Assert.NotEqual(servers.DataNodes[0].Endpoint, result.OldMaster);
        Assert.Equal([result.NewMaster], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Forgetting_a_removed_replica_waits_until_a_dead_master_is_replaced()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = (IResizableAdministrator)TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await servers.DataNodes[2].KillAsync();
        await servers.DataNodes[0].KillAsync();
        administrator.SetDataNodes([.. servers.Specification.DataNodes.Take(2)]);

        await administrator.RefreshMembershipAsync(CancellationToken.None);

        Assert.Equal([servers.DataNodes[1].Endpoint], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
    }

    [Fact]
    public async Task Forming_again_after_a_restart_of_everything_keeps_the_master_that_the_sentinels_chose()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var requested = (await administrator.FailOverAsync(null, CancellationToken.None)).NewMaster;

        foreach (var process in servers.DataNodes.Concat(servers.Sentinels))
        {
            await process.RestartAsync();
        }

        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal([requested], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
    }

    [Fact]
    public async Task A_fence_that_a_dead_process_left_behind_is_removed_by_forming_again()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var master = new NodeConnection(new() { Endpoint = servers.DataNodes[0].Endpoint });
        await master.WaitUntilConnectedAsync();
        await master.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "min-replicas-to-write", int.MaxValue));
        Assert.Equal("NOREPLICAS", (await master.SendAsync(RedisCommand.Create("SET", "key", "value"))).ErrorCode);

        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal("OK", (await master.ExecuteAsync(RedisCommand.Create("SET", "key", "value"))).AsString());

        // A fence on a master that required one replica restores that requirement.
        await master.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "min-replicas-to-write", int.MaxValue - 1));
        await administrator.FormAsync(CancellationToken.None);
        var settings = await master.ExecuteAsync(RedisCommand.Create("CONFIG", "GET", "min-replicas-to-write"));
        Assert.Equal("1", settings.AsMap()["min-replicas-to-write"].AsString());
    }

    [Fact]
    public async Task The_old_master_accepts_no_writes_after_the_caller_cancels_a_failover_in_progress()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var old = new NodeConnection(new() { Endpoint = servers.DataNodes[0].Endpoint });
        await old.WaitUntilConnectedAsync();
        await using var sentinels = new NodePool(endpoint => new NodeConnection(new() { Endpoint = endpoint }));
        using var dashboard = new CancellationTokenSource();
        var failover = administrator.FailOverAsync(null, dashboard.Token);
        await Eventually.Is(async () => (await SentinelReport.ReadAsync(
            servers.Sentinels.Select(sentinel => sentinels.Get(sentinel.Endpoint)),
            SentinelServers.ServiceName,
            Eventually.DefaultDeadline,
            CancellationToken.None))
            .Any(report => report.IsFailingOver));

        await dashboard.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => failover);

        var write = await old.SendAsync(RedisCommand.Create("SET", "key", "value"));
        Assert.Equal("READONLY", write.ErrorCode);
        Assert.Equal("0", (await old.ExecuteAsync(RedisCommand.Create("CONFIG", "GET", "min-replicas-to-write"))).AsMap()[
            "min-replicas-to-write"].AsString());
    }

    [Fact]
    public async Task A_master_accepts_writes_again_if_the_sentinel_leading_the_failover_dies()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var remaining = new PendingFences();
        await using (var administrator = TopologyAdministrator.Create(servers.Specification))
        {
            await administrator.FormAsync(CancellationToken.None);
        }

        await using var master = new NodeConnection(new() { Endpoint = servers.DataNodes[0].Endpoint });
        await master.WaitUntilConnectedAsync();
        var fence = await WriteFence.SetAsync(
            nodes,
            servers.DataNodes[0].Endpoint,
            token => ReadSentinelsAsync(nodes, token),
            servers.Sentinels[0].Endpoint,
            remaining,
            Eventually.DefaultDeadline,
            CancellationToken.None);
        Assert.Equal("NOREPLICAS", (await master.SendAsync(RedisCommand.Create("SET", "key", "value"))).ErrorCode);
        await servers.Sentinels[0].KillAsync();

        await fence.DisposeAsync();

        Assert.Equal("OK", (await master.ExecuteAsync(RedisCommand.Create("SET", "key", "value"))).AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_leftover_write_fence_is_removed_once_the_old_master_responds_as_a_replica()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new SentinelAdministrator(servers.Specification, nodes) { Timeout = TimeSpan.FromSeconds(3) };
        await administrator.FormAsync(CancellationToken.None);
        var failover = administrator.FailOverAsync(null, CancellationToken.None);
        await Eventually.Is(async () => (await ReadSentinelsAsync(nodes, CancellationToken.None)).Any(report => report.IsFailingOver));
        servers.DataNodes[0].Pause();
        await Assert.ThrowsAsync<RedisAdministrationException>(() => failover);

        servers.DataNodes[0].Resume();
        await using var old = new NodeConnection(new() { Endpoint = servers.DataNodes[0].Endpoint });
        await old.WaitUntilConnectedAsync();

        await Eventually.Is(async () =>
        {
            _ = await administrator.DescribeAsync(CancellationToken.None);
            var setting = await old.ExecuteAsync(RedisCommand.Create("CONFIG", "GET", "min-replicas-to-write"));
            return setting.AsMap()["min-replicas-to-write"].AsString() == "0";
        });
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Restoring_replica_priorities_does_not_throw_if_the_preferred_replica_is_dead()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using (var administrator = TopologyAdministrator.Create(servers.Specification))
        {
            await administrator.FormAsync(CancellationToken.None);
        }

        var preference = await new SentinelSteps(servers.Specification, nodes).PreferAsync(
            servers.Sentinels[0].Endpoint, servers.DataNodes[0].Endpoint, servers.DataNodes[1].Endpoint, CancellationToken.None);
        await servers.DataNodes[1].KillAsync();

        await preference.DisposeAsync();
    }

    [Theory]
    [InlineData("min-replicas-to-write 1", "min-replicas-max-lag 0", "1", "0")]
    [InlineData("min-replicas-to-write 0", "min-replicas-max-lag 7", "0", "7")]
    public async Task A_failover_preserves_the_servers_settings(string replicasLine, string lagLine, string replicas, string lag)
    {
        await using var servers = await SentinelServers.StartAsync(configLines: [replicasLine, lagLine]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);

        var result = await administrator.FailOverAsync(null, CancellationToken.None);

        await using var old = new NodeConnection(new() { Endpoint = result.OldMaster });
        await old.WaitUntilConnectedAsync();
        var settings = (await old.ExecuteAsync(RedisCommand.Create("CONFIG", "GET", "min-replicas-*"))).AsMap();
        Assert.Equal(replicas, settings["min-replicas-to-write"].AsString());
        Assert.Equal(lag, settings["min-replicas-max-lag"].AsString());
    }

    [Fact]
    public async Task A_dead_sentinel_degrades_the_topology()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);

        await servers.Sentinels[2].KillAsync();

        await Eventually.Is(async () => (await administrator.DescribeAsync(CancellationToken.None)).Health == TopologyHealth.Degraded);
    }

    private static Task<SentinelReport[]> ReadSentinelsAsync(AdministeredNodes nodes, CancellationToken cancellationToken) =>
        SentinelReport.ReadAsync(nodes.SentinelConnections, SentinelServers.ServiceName, AdministeredNodes.ReplyTimeout, cancellationToken);
}
