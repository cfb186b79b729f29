using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.MasterReplica;

public sealed class MasterReplicaAdministratorTests
{
    [Fact]
    public async Task Plain_servers_become_a_master_with_replicas()
    {
        await using var servers = await MasterReplicaServers.StartAsync(password: "secret");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([servers.DataNodes[0].Endpoint], description.Masters);
        Assert.Equal(2, description.Replicas.Count);
        Assert.Empty(description.Problems);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Formation_waits_for_a_loading_server_and_makes_it_master_if_it_has_the_data()
    {
        const int Keys = 50_000;
        await using var servers = await MasterReplicaServers.StartAsync();

        // The server sleeps after each key that it loads, and a busy machine makes each sleep much longer.
        await using var loading = new NodeConnection(
            new() { Endpoint = servers.DataNodes[1].Endpoint, CommandTimeout = TimeSpan.FromMinutes(1) });
        await using var probe = new NodeConnection(new() { Endpoint = servers.DataNodes[1].Endpoint });
        await loading.WaitUntilConnectedAsync();
        await loading.ExecuteAsync(RedisCommand.Create("DEBUG", "POPULATE", Keys));
        await loading.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "loading-process-events-interval-bytes", 1024));
        await loading.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "key-load-delay", 1));
        var reload = loading.ExecuteAsync(RedisCommand.Create("DEBUG", "RELOAD")).AsTask();
        await Eventually.Is(async () => (await probe.SendAsync(RedisCommand.Create("PING"))).ErrorCode == "LOADING");

        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);

        await reload;
        Assert.Equal([servers.DataNodes[1].Endpoint], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
        Assert.Equal(Keys, (await probe.ExecuteAsync(RedisCommand.Create("DBSIZE"))).AsInt64());
    }

    [Fact]
    public async Task Forming_again_changes_nothing_after_a_failover()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var requested = servers.DataNodes[2].Endpoint;

        var result = await administrator.FailOverAsync(requested, CancellationToken.None);
        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(new FailoverResult(servers.DataNodes[0].Endpoint, requested), result);
        Assert.Equal([requested], description.Masters);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
    }

    [Fact]
    public async Task A_replica_replaces_a_dead_master_and_the_old_master_rejoins_as_a_replica()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await servers.DataNodes[0].KillAsync();
        await Eventually.Is(async () => (await administrator.DescribeAsync(CancellationToken.None)).Health == TopologyHealth.Unhealthy);

        var result = await administrator.FailOverAsync(null, CancellationToken.None);
        await servers.DataNodes[0].RestartAsync();
        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal([result.NewMaster], description.Masters);
        Assert.Contains(servers.DataNodes[0].Endpoint, description.Replicas);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
    }

    [Fact]
    public async Task A_failover_waits_for_a_briefly_unresponsive_master_and_loses_no_writes()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var master = await ConnectAsync(servers.DataNodes[0]);
        var sleep = master.SendAsync(RedisCommand.Create("DEBUG", "SLEEP", "1.5")).AsTask();

        var result = await administrator.FailOverAsync(null, CancellationToken.None);

        Assert.False((await sleep).IsError);
        Assert.False(result.MayHaveLostWrites);
        Assert.Equal([result.NewMaster], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_unresponsive_master_that_is_still_running_is_not_replaced()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 1);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        servers.DataNodes[0].Pause();

        var error = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FailOverAsync(null, CancellationToken.None));

        Assert.Contains($"{servers.DataNodes[0].Endpoint} has not responded", error.Message, StringComparison.Ordinal);
        servers.DataNodes[0].Resume();
        await Eventually.Is(async () => (await administrator.DescribeAsync(CancellationToken.None)).Health == TopologyHealth.Healthy);
        Assert.Equal([servers.DataNodes[0].Endpoint], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
    }

    [Fact]
    public async Task A_manual_promotion_is_reported_and_not_undone()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await using var promoted = await FormAndPromoteManuallyAsync(administrator, servers.DataNodes[1]);
        await promoted.ExecuteAsync(RedisCommand.Create("SET", "key", "dear"));

        var error = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));

        var (old, now) = (servers.DataNodes[0].Endpoint, servers.DataNodes[1].Endpoint);
        Assert.Contains($"run REPLICAOF {old.Host} {old.Port} on {now}", error.Message, StringComparison.Ordinal);
        Assert.Contains($"run REPLICAOF {now.Host} {now.Port} on {old}", error.Message, StringComparison.Ordinal);
        Assert.Equal("dear", (await promoted.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task The_suggested_REPLICAOF_command_resolves_a_conflict_between_two_masters()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await using var promoted = await FormAndPromoteManuallyAsync(administrator, servers.DataNodes[1]);
        await promoted.ExecuteAsync(RedisCommand.Create("SET", "key", "dear"));
        await using var old = await ConnectAsync(servers.DataNodes[0]);
        await old.ExecuteAsync(RedisCommand.Create("REPLICAOF", promoted.Endpoint.Host, promoted.Endpoint.Port));

        await administrator.FormAsync(CancellationToken.None);

        var description = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([promoted.Endpoint], description.Masters);
        Assert.Equal("dear", (await promoted.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task An_old_master_that_accepted_a_write_after_restarting_is_not_overwritten()
    {
        await using var servers = await MasterReplicaServers.StartAsync(configLines: ["appendonly yes"]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var old = await ConnectAsync(servers.DataNodes[0]);
        await old.ExecuteAsync(RedisCommand.Create("SET", "key", "value"));
        await old.ExecuteAsync(RedisCommand.Create("WAIT", 2, 10000));
        await servers.DataNodes[0].KillAsync();
        await administrator.FailOverAsync(null, CancellationToken.None);
        await servers.DataNodes[0].RestartAsync();
        await old.WaitUntilConnectedAsync();
        await old.ExecuteAsync(RedisCommand.Create("SET", "key", "dear"));

        await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));

        Assert.Equal("dear", (await old.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task Writes_that_an_old_master_accepted_after_a_manual_promotion_survive_its_restart()
    {
        await using var servers = await MasterReplicaServers.StartAsync(configLines: ["appendonly yes"]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await using var promoted = await FormAndPromoteManuallyAsync(administrator, servers.DataNodes[1]);
        await using var third = await ConnectAsync(servers.DataNodes[2]);
        await third.ExecuteAsync(RedisCommand.Create("REPLICAOF", promoted.Endpoint.Host, promoted.Endpoint.Port));
        await using var old = await ConnectAsync(servers.DataNodes[0]);
        await old.ExecuteAsync(RedisCommand.Create("SET", "key", "dear"));
        await Eventually.Is(async () =>
            (await administrator.DescribeAsync(CancellationToken.None)).Masters.SequenceEqual([promoted.Endpoint]));
        await servers.DataNodes[0].KillAsync();
        await servers.DataNodes[0].RestartAsync();

        await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));

        await old.WaitUntilConnectedAsync();
        Assert.Equal("dear", (await old.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task The_most_up_to_date_replica_replaces_a_dead_master()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using (var master = await ConnectAsync(servers.DataNodes[0]))
        {
            servers.DataNodes[1].Pause();
            await master.ExecuteAsync(RedisCommand.Create("CLIENT", "KILL", "TYPE", "replica"));
            await master.ExecuteAsync(RedisCommand.Create("SET", "key", "value"));
            await master.ExecuteAsync(RedisCommand.Create("WAIT", 1, 10000));
        }

        await servers.DataNodes[0].KillAsync();
        servers.DataNodes[1].Resume();
        await Eventually.Is(async () => (await administrator.DescribeAsync(CancellationToken.None)).Replicas.Count == 2);

        var result = await administrator.FailOverAsync(null, CancellationToken.None);

        Assert.True(result.MayHaveLostWrites);
        await using var promoted = await ConnectAsync(servers.DataNodes.Single(node => node.Endpoint == result.NewMaster));
        Assert.Equal("value", (await promoted.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task An_empty_master_resumes_only_if_its_file_shows_that_its_keys_were_deleted(bool wereDeleted, int keys)
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 1, configLines: "appendonly yes");
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, CancellationToken.None);
        var formation = new ReplicationFormation(nodes);
        await formation.FollowAsync(nodes.DataNodes[0], CancellationToken.None);
        await formation.WaitUntilSyncedAsync(nodes.DataNodes[0], AdministeredNodes.StepTimeout, CancellationToken.None);
        await Eventually.Is(async () => (await nodes[nodes.DataNodes[1]].ExecuteAsync(RedisCommand.Create("INFO", "persistence")))
            .AsString().Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal));
        await using (var master = await ConnectAsync(servers.DataNodes[0]))
        await using (var replica = await ConnectAsync(servers.DataNodes[1]))
        {
            await replica.ExecuteAsync(RedisCommand.Create("REPLICAOF", "NO", "ONE"));
            await replica.ExecuteAsync(RedisCommand.Create("CONFIG", "REWRITE"));
            await replica.ExecuteAsync(RedisCommand.Create("SET", "key", "value"));
            if (wereDeleted)
            {
                await master.ExecuteAsync(RedisCommand.Create("SET", "key", "value"));
                await master.ExecuteAsync(RedisCommand.Create("DEL", "key"));
            }
        }

        await Task.WhenAll(servers.DataNodes.Select(node => node.StopAsync()));
        await Task.WhenAll(servers.DataNodes.Select(node => node.RestartAsync()));
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, CancellationToken.None);

        // A rejected write must not count as a change to the replica's data.
        await using var early = await ConnectAsync(servers.DataNodes[1]);
        await early.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "min-replicas-to-write", 1));
        Assert.True((await early.SendAsync(RedisCommand.Create("SET", "early", "value"))).IsError);

        var chosen = await formation.ChooseMasterAsync(lastMaster: null, CancellationToken.None);
        await formation.FollowAsync(chosen, CancellationToken.None);
        await formation.WaitUntilSyncedAsync(chosen, AdministeredNodes.StepTimeout, CancellationToken.None);

        await using var reader = await ConnectAsync(servers.DataNodes[0]);
        Assert.Equal(keys, (await reader.ExecuteAsync(RedisCommand.Create("DBSIZE"))).AsInt64());
    }

    [Fact]
    public void If_only_stale_nodes_have_data_the_error_lists_their_key_counts_and_recommends_none()
    {
        RedisEndpoint[] nodes = [new("a", 6379), new("b", 6379), new("c", 6379)];
        var counts = new KeyCounts([(nodes[0], 0), (nodes[1], 1), (nodes[2], 2)]);

        var error = Assert.Throws<RedisAdministrationException>(() => counts.ChooseMaster(nodes[0], current: [nodes[0]]));

        Assert.StartsWith(
            $"Only {nodes[1]} (keys: 1) and {nodes[2]} (keys: 2) hold data, but that data was behind",
            error.Message,
            StringComparison.Ordinal);
        Assert.Contains("run REPLICAOF with the address of the node to keep on all others", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_is_not_promoted_if_other_nodes_would_lose_their_data()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 3);
        await using var full = await ConnectAsync(servers.DataNodes[0]);
        await using var emptied = await ConnectAsync(servers.DataNodes[3]);
        await using var copyOfFull = await ConnectAsync(servers.DataNodes[1]);
        await using var copyOfEmptied = await ConnectAsync(servers.DataNodes[2]);
        await copyOfFull.ExecuteAsync(RedisCommand.Create("REPLICAOF", full.Endpoint.Host, full.Endpoint.Port));
        await copyOfEmptied.ExecuteAsync(RedisCommand.Create("REPLICAOF", emptied.Endpoint.Host, emptied.Endpoint.Port));
        await full.ExecuteAsync(RedisCommand.Create("SET", "key", "dear"));
        await full.ExecuteAsync(RedisCommand.Create("WAIT", 1, 10000));
        await emptied.SendBatchAsync(
        [
            RedisCommand.Create("SET", "key", new string('x', 1000)),
            RedisCommand.Create("DEL", "key"),
            RedisCommand.Create("WAIT", 1, 10000),
        ]);
        await servers.DataNodes[0].KillAsync();
        await servers.DataNodes[3].KillAsync();
        await using var administrator = TopologyAdministrator.Create(
            servers.Specification with { DataNodes = [.. servers.Specification.DataNodes.Take(3)] });

        var error = await Assert.ThrowsAsync<RedisAdministrationException>(() =>
            administrator.FailOverAsync(copyOfEmptied.Endpoint, CancellationToken.None));

        Assert.Contains($"{copyOfFull.Endpoint} holds data", error.Message, StringComparison.Ordinal);
        Assert.Equal("slave", (await copyOfEmptied.ExecuteAsync(RedisCommand.Create("ROLE"))).AsArray()[0].AsString());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task A_master_with_data_of_its_own_is_not_wiped_by_joining_a_formed_topology(int database)
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using (var two = TopologyAdministrator.Create(
            servers.Specification with { DataNodes = [.. servers.Specification.DataNodes.Take(2)] }))
        {
            await two.FormAsync(CancellationToken.None);
        }

        await using var outsider = new NodeConnection(new() { Endpoint = servers.DataNodes[2].Endpoint });
        await outsider.WaitUntilConnectedAsync();
        await outsider.SendBatchAsync([RedisCommand.Create("SELECT", database), RedisCommand.Create("SET", "key", "dear")]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        var exception = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));

        Assert.Contains(outsider.Endpoint.ToString(), exception.Message, StringComparison.Ordinal);
        Assert.Contains(
            $"run REPLICAOF {servers.DataNodes[0].Endpoint.Host} {servers.DataNodes[0].Endpoint.Port} on {outsider.Endpoint}",
            exception.Message,
            StringComparison.Ordinal);
        Assert.Equal("dear", (await outsider.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task Formation_pauses_writes_before_inspecting_a_master_and_resumes_them_after_REPLICAOF()
    {
        await using var servers = await MasterReplicaServers.StartAsync(configLines: ["slowlog-log-slower-than 0", "slowlog-max-len 1000"]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        await administrator.FormAsync(CancellationToken.None);

        await using var node = await ConnectAsync(servers.DataNodes[1]);
        var log = (await node.ExecuteAsync(RedisCommand.Create("SLOWLOG", "GET", 1000))).AsArray();
        string[] expectedCommands = ["CLIENT PAUSE", "INFO", "REPLICAOF", "CLIENT UNPAUSE"];
        var commands = log.Reverse().Select(entry => string.Join(' ', entry.AsArray()[3].AsArray().Select(argument => argument.AsString())))
            .Select(command => Array.Find(expectedCommands, name => command.StartsWith(name, StringComparison.Ordinal)))
            .OfType<string>()
            .SkipWhile(name => name != "CLIENT PAUSE");
        Assert.Equal(expectedCommands, commands.Distinct());
    }

    [Fact]
    public async Task A_paused_write_is_rejected_after_the_node_becomes_a_replica()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 1);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        var (master, node) = (servers.DataNodes[0].Endpoint, servers.DataNodes[1].Endpoint);
        await using var client = await ConnectAsync(servers.DataNodes[1]);
        Task<RespValue> write;
        await using (await WritePause.BeginAsync(nodes, [node], CancellationToken.None))
        {
            write = client.SendAsync(RedisCommand.Create("SET", "key", "value")).AsTask();
            await Eventually.Is(async () => (await nodes.RunAsync(node, RedisCommand.Create("INFO", "clients"), CancellationToken.None))
                .AsString().Contains("blocked_clients:1", StringComparison.Ordinal));
            await nodes.RunAsync(node, RedisCommand.Create("REPLICAOF", master.Host, master.Port), CancellationToken.None);
        }

        Assert.Equal("READONLY", (await write).ErrorCode);
    }

    [Fact]
    public async Task The_new_server_that_has_data_becomes_the_master_regardless_of_its_position()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var holder = new NodeConnection(new() { Endpoint = servers.DataNodes[1].Endpoint });
        await holder.WaitUntilConnectedAsync();
        await holder.SendBatchAsync([RedisCommand.Create("SELECT", 5), RedisCommand.Create("SET", "key", "dear")]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal([holder.Endpoint], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
        Assert.Equal("dear", (await holder.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task A_dead_master_that_restarts_with_its_data_becomes_a_replica_of_the_new_master()
    {
        await using var servers = await MasterReplicaServers.StartAsync(configLines: ["appendonly yes"]);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using (var master = new NodeConnection(new() { Endpoint = servers.DataNodes[0].Endpoint }))
        {
            await master.WaitUntilConnectedAsync();
            await master.ExecuteAsync(RedisCommand.Create("SET", "key", "value"));
            await master.ExecuteAsync(RedisCommand.Create("WAIT", 2, 10000));
        }

        await servers.DataNodes[0].KillAsync();
        await Eventually.Is(async () => (await administrator.DescribeAsync(CancellationToken.None)).Health == TopologyHealth.Unhealthy);
        var result = await administrator.FailOverAsync(null, CancellationToken.None);
        await servers.DataNodes[0].RestartAsync();

        await administrator.FormAsync(CancellationToken.None);

        Assert.Equal([result.NewMaster], (await administrator.DescribeAsync(CancellationToken.None)).Masters);
    }

    [Fact]
    public async Task A_wrong_password_is_reported_immediately()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 1, password: "right");
        await using var administrator = TopologyAdministrator.Create(servers.Specification with { Password = "wrong" });

        var exception = await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.FormAsync(CancellationToken.None));
        Assert.Contains("WRONGPASS", exception.Message, StringComparison.Ordinal);
    }

    private static async Task<NodeConnection> FormAndPromoteManuallyAsync(ITopologyAdministrator administrator, RedisProcess replica)
    {
        await administrator.FormAsync(CancellationToken.None);
        var promoted = await ConnectAsync(replica);
        await promoted.ExecuteAsync(RedisCommand.Create("REPLICAOF", "NO", "ONE"));
        return promoted;
    }

    private static async Task<NodeConnection> ConnectAsync(RedisProcess server)
    {
        var connection = new NodeConnection(new() { Endpoint = server.Endpoint });
        await connection.WaitUntilConnectedAsync();
        return connection;
    }
}
