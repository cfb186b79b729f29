using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.IntegrationTests.Migration;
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
    [Trait("Duration", "Long")]
    public async Task A_master_that_no_sentinel_has_discovered_becomes_a_replica_unless_it_has_its_own_data()
    {
        await using var servers = await SentinelServers.StartAsync();
        var (whole, undiscovered) = (servers.Specification, servers.DataNodes[2]);
        await using var partial = TopologyAdministrator.Create(whole with { DataNodes = [.. whole.DataNodes.Take(2)] });
        await using var administrator = TopologyAdministrator.Create(whole);
        await partial.FormAsync(CancellationToken.None);
        await servers.DataNodes[0].SendAsync("SET", "other", "value");
        await undiscovered.SendAsync("SET", "key", "value");

        var error = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));
        Assert.Contains("holds data", error.Message, StringComparison.Ordinal);
        Assert.Equal("value", await undiscovered.SendAsync("GET", "key"));

        await undiscovered.SendAsync("FLUSHALL");
        await administrator.FormAsync(CancellationToken.None);
        Assert.Equal(TopologyHealth.Healthy, (await administrator.DescribeAsync(CancellationToken.None)).Health);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public async Task A_restarted_copy_that_no_sentinel_knows_is_replaced_only_if_the_master_has_the_same_history(bool hasNewHistory)
    {
        await using var servers = await SentinelServers.StartAsync(configLines: "enable-debug-command local");
        var (master, undiscovered) = (servers.DataNodes[0], servers.DataNodes[2]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await master.SendAsync("SET", "key", "old");
        await administrator.FormAsync(CancellationToken.None);
        await undiscovered.SendAsync("REPLICAOF", "NO", "ONE");
        await undiscovered.SendAsync("CONFIG", "REWRITE");
        await undiscovered.SendAsync("SAVE");
        await undiscovered.KillAsync();
        await Eventually.Is(async () => (await master.SendAsync("INFO", "replication")).Contains("slaves:1", StringComparison.Ordinal));
        await Task.WhenAll(servers.Sentinels.Select(sentinel => sentinel.SendAsync("SENTINEL", "RESET", "*")));
        await undiscovered.RestartAsync();
        await master.SendAsync("SET", "key", "new");
        if (hasNewHistory)
        {
            // A restart has the same effect, but could cause a failover.
            await master.SendAsync("DEBUG", "CHANGE-REPL-ID");
        }

        using var cancellation = new CancellationTokenSource();
        var forming = administrator.FormAsync(cancellation.Token);
        if (hasNewHistory)
        {
            // The administrator sends COMMAND INFO whenever it examines the node. Ten calls show that it has done so several times.
            var examined = new Regex(@"command\|info:calls=\d\d", RegexOptions.None, TimeSpan.FromSeconds(5));
            await Eventually.Is(async () => forming.IsCompleted || examined.IsMatch(await undiscovered.SendAsync("INFO", "commandstats")));
            await cancellation.CancelAsync();
        }

        await (hasNewHistory ? Assert.ThrowsAnyAsync<OperationCanceledException>(() => forming) : forming);
        Assert.Equal(hasNewHistory ? "old" : "new", await undiscovered.SendAsync("GET", "key"));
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
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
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
    [Trait("Duration", "Long")]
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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public async Task A_failover_completes_if_the_leading_sentinel_dies_or_stalls(bool stalls)
    {
        await using var servers = await SentinelServers.StartAsync();
        var leader = servers.Sentinels[0];
        Task? fault = null;
        using var logs = new RecordedLogs
        {
            OnLine = line => fault ??= line.Text != $"{servers.DataNodes[0].Endpoint}: FAILOVER" ? null
                : stalls ? Task.Run(leader.Pause)
                : leader.KillAsync(),
        };
        await using var administrator = TopologyAdministrator.Create(servers.Specification, logs);
        await administrator.FormAsync(CancellationToken.None);

        var result = await administrator.FailOverAsync(null, CancellationToken.None);

        await fault!;
        Assert.False(result.MayHaveLostWrites);
        Assert.Contains("+failover-state-wait-promotion", leader.Log, StringComparison.Ordinal);
        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal([result.NewMaster], description.Masters);
        Assert.Equal(2, description.Nodes.Count(node => node.Role == NodeRole.Sentinel && node.MasterEndpoint == result.NewMaster));
    }

    [Fact]
    public async Task A_sentinel_announces_the_failover_but_changes_no_role_and_keeps_its_intervals()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new SentinelAdministrator(servers.Specification, nodes);
        foreach (var sentinel in nodes.Sentinels)
        {
            await nodes[sentinel].WaitUntilConnectedAsync();
            await nodes[sentinel].ExecuteAsync(RedisCommand.Create("ACL", "SETUSER", "default", "-sentinel|debug"));
        }

        await administrator.FormAsync(CancellationToken.None);
        var result = await administrator.FailOverAsync(null, CancellationToken.None);

        Assert.Contains("+promoted-slave", servers.Sentinels[0].Log, StringComparison.Ordinal);
        var commands = (await nodes[result.OldMaster].ExecuteAsync(RedisCommand.Create("INFO", "commandstats"))).AsString();
        Assert.Contains("cmdstat_failover:calls=1,", commands, StringComparison.Ordinal);
        Assert.Empty((await nodes[nodes.Sentinels[0]].ExecuteAsync(RedisCommand.Create("ACL", "LOG"))).AsArray());
    }

    [Fact]
    public async Task Forming_again_finishes_a_failover_whose_caller_exited()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new SentinelAdministrator(servers.Specification, nodes);
        await administrator.FormAsync(CancellationToken.None);
        var (old, successor) = (nodes.DataNodes[0], nodes.DataNodes[1]);
        await ReplicaPriorities.PreferAsync(nodes, await nodes.ReadPrioritiesAsync(CancellationToken.None), successor);
        Assert.True(await new SentinelSteps(servers.Specification, nodes).TryMuteAsync(nodes.Sentinels[0]));
        Assert.True(await new Handover(nodes).TryRunAsync(new(old, successor, 0), Handover.CatchUpTimeout));

        await administrator.FormAsync(CancellationToken.None);

        Assert.All(await ReadSentinelsAsync(nodes, CancellationToken.None), report =>
            Assert.Equal((successor, 2), (report.CurrentMaster!.Value, report.Master!.Quorum)));
        Assert.All((await nodes.ReadPrioritiesAsync(CancellationToken.None)).Values, priority => Assert.Equal(100, priority));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_sentinels_still_fail_over_if_the_caller_of_a_handover_exits()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.Sentinel);
        await using var nodes = new AdministeredNodes(topology.Servers.Specification, NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.Sentinels, CancellationToken.None);
        var master = topology.Connection.MasterEndpoint!.Value;
        Assert.True(await new SentinelSteps(topology.Servers.Specification, nodes).TryHoldAsync());

        await topology.Server(master).KillAsync();

        Assert.NotEqual(master, await topology.WriteToAnotherMasterAsync(master));
    }

    [Fact]
    public async Task A_replica_that_the_sentinels_would_not_select_is_promoted_on_request()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1, configLines: ["replica-priority 0"]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var requested = servers.DataNodes[1].Endpoint;

        var result = await administrator.FailOverAsync(requested, CancellationToken.None);

        Assert.Equal(new FailoverResult(servers.DataNodes[0].Endpoint, requested), result);
        Assert.Equal(TopologyHealth.Healthy, (await administrator.DescribeAsync(CancellationToken.None)).Health);
    }

    [Theory]
    [InlineData("min-replicas-to-write 1", "min-replicas-max-lag 0", "1", "0")]
    [InlineData("min-replicas-to-write 0", "min-replicas-max-lag 7", "0", "7")]
    [Trait("Duration", "Long")]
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
    public async Task Forming_again_reconciles_sentinels_that_name_different_masters_in_one_epoch()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.Sentinels, CancellationToken.None);
        var reports = await ReadSentinelsAsync(nodes, CancellationToken.None);
        await Task.WhenAll(reports.Select(report =>
        {
            var (peer, master) = (report.Sentinels[0], servers.DataNodes[report == reports[0] ? 1 : 0].Endpoint);
            var hello = $"{peer.Endpoint},{peer.Fields["runid"]},5,{SentinelServers.ServiceName},{master},5".Replace(':', ',');
            return nodes.RunAsync(report.Endpoint, RedisCommand.Create("PUBLISH", "__sentinel__:hello", hello), CancellationToken.None);
        }));

        await administrator.FormAsync(CancellationToken.None);

        Assert.All(
            await ReadSentinelsAsync(nodes, CancellationToken.None),
            report => Assert.Equal(servers.DataNodes[0].Endpoint, report.CurrentMaster));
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
