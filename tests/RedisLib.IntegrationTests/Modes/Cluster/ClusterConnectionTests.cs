using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

public sealed class ClusterConnectionTests
{
    [Fact]
    public async Task Client_hash_slots_match_CLUSTER_KEYSLOT()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);
        string[] keys = ["", "key", "{user1000}.following", "foo{}{bar}", "foo{{bar}}zap", "foo{bar}{zap}", "ключ", "{}", "a{b", "}{"];
        foreach (var key in keys)
        {
            var slot = await topology.Connection.ExecuteAsync(RedisCommand.Create("CLUSTER", "KEYSLOT", key));
            Assert.Equal(slot.AsInt64(), HashSlot.Of(key));
        }
    }

    [Fact]
    public async Task A_new_connection_with_one_endpoint_describes_every_shard()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);
        var options = FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts();
        await using var connection = RedisConnection.Create(options with { Endpoints = [options.Endpoints[0]] });

        Assert.Equal(3, (await connection.DescribeAsync()).Masters.Count);
    }

    [Fact]
    public async Task Keys_are_written_to_the_masters_of_their_slots_and_read_from_their_replicas()
    {
        await using var topology = await FormedTopology.CreateAsync(
            await ClusterServers.StartAsync(password: "secret"), TestTimeouts.WithLongTimeouts);
        var masters = new HashSet<RedisEndpoint>();
        var readers = new HashSet<RedisEndpoint>();
        for (var i = 0; i < 50; i++)
        {
            masters.Add((await topology.WriteAsync($"key:{i}", $"{i}")).ServedBy);
        }

        for (var i = 0; i < 50; i++)
        {
            var key = $"key:{i}";
            var text = $"{i}";
            await Eventually.Is(async () =>
                await topology.Connection.ReadAsync(key) is var read && read.Text == text && read.ServedBy != read.Master);
            readers.Add((await topology.Connection.ReadAsync(key)).ServedBy);
        }

        Assert.Equal(3, masters.Count);
        Assert.Equal(3, readers.Count);
        Assert.Empty(masters.Intersect(readers));
    }

    [Fact]
    public async Task FillAsync_reports_the_key_count_of_each_master()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);

        var result = await topology.Cluster.FillAsync(3000);

        Assert.Equal(3000, result.Masters.Sum(master => master.Count));
        Assert.Equal(HashSlot.Count, result.Masters.Sum(master => master.Slots.Sum(slots => slots.Count)));
        Assert.All(result.Masters, master => Assert.InRange(master.Count, 800, 1200));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Writes_move_to_the_promoted_replica_when_a_master_dies()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync());
        var before = (await topology.WriteAsync("after", "1")).ServedBy;
        await Eventually.Is(async () => await topology.Connection.ReadAsync("after") is { Text: "1" } read && read.ServedBy != before);

        await topology.Server(before).KillAsync();
        Assert.Equal("1", (await topology.Connection.ReadAsync("after")).Text);
        await topology.WriteToAnotherMasterAsync(before);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Writes_move_to_the_promoted_replica_when_a_master_stops_responding()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync());
        var before = (await topology.WriteAsync("after", "1")).ServedBy;

        topology.Server(before).Pause();
        await topology.WriteToAnotherMasterAsync(before);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_replaced_master_that_resumes_gets_no_writes_and_serves_reads_once_it_is_a_replica()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync());
        var old = (await topology.WriteAsync("after", "1")).ServedBy;
        var nodes = (await topology.Administrator.DescribeAsync(CancellationToken.None)).Nodes;
        var replica = nodes.Single(node => node.MasterEndpoint == old && node.Role == NodeRole.Replica).Endpoint;
        var bystander = nodes.First(node => node.Role == NodeRole.Master && node.Endpoint != old).Endpoint;

        // CLUSTER FORGET bans the replica for one minute, so the old master doesn't learn that the replica was promoted.
        await topology.RunAsync(old, RedisCommand.Create(
            "CLUSTER", "FORGET", (await topology.RunAsync(replica, RedisCommand.Create("CLUSTER", "MYID"))).AsString()));
        topology.Server(old).Pause();
        var now = await topology.WriteToAnotherMasterAsync(old);
        topology.Server(old).Resume();
        var requests = await CountSlotMapRequestsAsync(topology.Server(old));
        var masters = new HashSet<RedisEndpoint>();
        var written = 0;
        await Eventually.Is(
            async () =>
            {
                masters.Add((await topology.WriteAsync($"new:{{after}}{written}", "value")).ServedBy);
                written++;

                // The health check reconnects to the old master. Disconnecting the client from another master makes it request the slot map
                // from all nodes.
                _ = await topology.Connection.DescribeAsync();
                await topology.RunAsync(bystander, RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal"));
                return await CountSlotMapRequestsAsync(topology.Server(old)) >= requests + 3;
            },
            expression: "the client has requested the slot map from the old master several times");
        Assert.Equal([now], masters);
        Assert.Equal("master", (await topology.RunAsync(old, RedisCommand.Create("ROLE"))).AsArray()[0].AsString());
        Assert.Empty((await topology.RunAsync(old, RedisCommand.Create("KEYS", "new:*"))).AsArray());

        await topology.RunAsync(old, RedisCommand.Create("CLUSTER", "MEET", now.Host, now.Port));
        var last = $"new:{{after}}{written - 1}";
        ReadResult read = default;
        await Eventually.Is(async () => (read = await topology.Connection.ReadAsync(last)).ServedBy == old, TimeSpan.FromSeconds(30));
        Assert.Equal("value", read.Text);
    }

    [Fact]
    public async Task Reads_of_a_shard_fall_back_to_its_master_when_its_replica_is_dead()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync());
        var master = (await topology.WriteAsync("key", "value")).ServedBy;
        var replica = (await topology.Connection.DescribeAsync()).Nodes.Single(node =>
            node.MasterEndpoint == master && node.Role == NodeRole.Replica).Endpoint;

        await topology.Server(replica).KillAsync();
        var read = await topology.Connection.ReadAsync("key");

        Assert.Equal("value", read.Text);
        Assert.Equal(master, read.ServedBy);
    }

    [Fact]
    public async Task A_replica_that_restarts_empty_is_not_read_until_it_is_in_sync()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithShortTimeout);
        var master = (await topology.WriteAsync("key", "value")).ServedBy;
        await Eventually.Is(async () => await topology.Connection.ReadAsync("key") is { Text: "value" } read && read.ServedBy != master);
        var replica = (await topology.Connection.DescribeAsync()).Nodes.Single(node =>
            node.MasterEndpoint == master && node.Role == NodeRole.Replica).Endpoint;

        // Pause the master so that the restarted replica can't resynchronize. The cluster doesn't detect the pause until the node timeout
        // elapses.
        topology.Server(master).Pause();
        await topology.Server(replica).RestartAsync();
        await Eventually.Is(async () => await IsRespondingAsync(replica));
        var read = await Record.ExceptionAsync(async () => Assert.Equal("value", (await topology.Connection.ReadAsync("key")).Text));

        Assert.True(read is null or RedisUnavailableException, read?.ToString());
    }

    [Fact]
    public async Task A_cross_slot_command_that_cannot_be_split_fails_with_CROSSSLOT()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);

        var exception = await Assert.ThrowsAsync<RedisServerException>(
            async () => await topology.Connection.ExecuteAsync(RedisCommand.Create("MSETNX", "a", "1", "b", "2")));

        Assert.Equal("CROSSSLOT", exception.Code);
        Assert.Equal("OK", (await topology.Connection.ExecuteAsync(RedisCommand.Create("MSET", "{t}a", "1", "{t}b", "2"))).AsString());
    }

    [Fact]
    public async Task Every_reply_is_correct_during_live_slot_migration()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);
        const string tag = "{moving}";
        const int keys = 40;
        for (var i = 0; i < keys; i++)
        {
            await topology.WriteAsync($"{tag}{i}", $"{i}:0");
        }

        foreach (var server in topology.Servers.DataNodes)
        {
            await topology.RunAsync(server.Endpoint, RedisCommand.Create("CONFIG", "RESETSTAT"));
        }

        var passes = 0;
        using var stop = new CancellationTokenSource();
        var client = Task.Run(async () =>
        {
            for (var pass = 1; !stop.IsCancellationRequested; pass++)
            {
                Volatile.Write(ref passes, pass);
                for (var i = 0; i < keys; i++)
                {
                    await topology.WriteAsync($"{tag}{i}", $"{i}:{pass}");
                    var read = await topology.Connection.ExecuteAsync(RedisCommand.Create("GET", $"{tag}{i}"));
                    Assert.Equal($"{i}:{pass}", read.AsString());
                }
            }
        });
        for (var move = 0; move < 4; move++)
        {
            await MoveSlotAsync(topology, HashSlot.Of(tag), midway: async () =>
            {
                // Let the client complete a full pass over the keys while they are split between the two masters.
                var begun = Volatile.Read(ref passes);
                await Eventually.Is(() => client.IsCompleted || Volatile.Read(ref passes) > begun + 1);
            });
        }

        await stop.CancelAsync();
        await client;
        Assert.InRange(await CountRedirectionsAsync(topology, "ASK"), 4, long.MaxValue);
        Assert.InRange(await CountRedirectionsAsync(topology, "MOVED"), 1, long.MaxValue);
    }

    [Fact]
    public async Task Five_hundred_concurrent_redirections_cause_only_a_few_slot_map_requests()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);
        const string tag = "{storm}";
        await MoveSlotAsync(topology, HashSlot.Of(tag));
        var before = await CountSlotMapRequestsAsync(topology);

        await Task.WhenAll(Enumerable.Range(0, 500).Select(i => topology.WriteAsync($"{tag}{i}", "x").AsTask()));

        Assert.InRange(await CountSlotMapRequestsAsync(topology) - before, 0, 30);
    }

    [Fact]
    public async Task A_wrong_password_is_reported_in_the_error()
    {
        await using var servers = await ClusterServers.StartAsync(replicasPerMaster: 0, password: "right");
        await using var connection = RedisConnection.Create(FormedTopology.OptionsFor(servers) with { Password = "wrong" });

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(async () => await connection.ReadAsync("key"));

        Assert.Contains("the server rejected the user name or password (WRONGPASS", exception.Message, StringComparison.Ordinal);
        Assert.Contains(servers.DataNodes, node => exception.Message.Contains($"{node.Endpoint}: ", StringComparison.Ordinal));
        Assert.False(exception.MayHaveBeenApplied);
    }

    [Fact]
    public async Task A_connection_made_while_a_seed_is_dead_finds_the_cluster_through_the_others()
    {
        await using var topology = await FormedTopology.CreateAsync(
            await ClusterServers.StartAsync(),
            options => options with { Endpoints = [new RedisEndpoint("127.0.0.1", FreePorts.Next()), options.Endpoints[4]] });

        Assert.Equal(3, (await topology.Cluster.FillAsync(100)).Masters.Count);
        Assert.Equal("ok", (await topology.Cluster.ClusterInfoAsync())["cluster_state"]);
        Assert.Equal(6, (await topology.Cluster.ClusterNodesAsync()).Count);
    }

    /// <summary>Migrates a slot and its keys to another master, as live resharding does.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="slot">The slot to migrate.</param>
    /// <param name="midway">An optional callback that runs after the first batch of keys has been migrated.</param>
    private static async Task MoveSlotAsync(FormedTopology topology, int slot, Func<Task>? midway = null)
    {
        var (source, target) = await ((ClusterServers)topology.Servers).OpenSlotAsync(slot);
        await using var from = new NodeConnection(new() { Endpoint = source });
        await using var to = new NodeConnection(new() { Endpoint = target });
        await from.WaitUntilConnectedAsync();
        await to.WaitUntilConnectedAsync();
        var targetId = (await to.ExecuteAsync(RedisCommand.Create("CLUSTER", "MYID"))).AsString();
        while (true)
        {
            var keys = (await from.ExecuteAsync(RedisCommand.Create("CLUSTER", "GETKEYSINSLOT", slot, 5))).AsArray();
            if (keys.Count == 0)
            {
                break;
            }

            foreach (var key in keys)
            {
                await from.ExecuteAsync(RedisCommand.Create("MIGRATE", target.Host, target.Port, key.AsBytes(), 0, 5000));
            }

            await (midway?.Invoke() ?? Task.CompletedTask);
            midway = null;
        }

        await to.ExecuteAsync(RedisCommand.Create("CLUSTER", "SETSLOT", slot, "NODE", targetId));
        await from.ExecuteAsync(RedisCommand.Create("CLUSTER", "SETSLOT", slot, "NODE", targetId));
    }

    private static async Task<bool> IsRespondingAsync(RedisEndpoint endpoint)
    {
        await using var node = new NodeConnection(new() { Endpoint = endpoint });
        await node.WaitUntilConnectedAsync();
        return !(await node.SendAsync(RedisCommand.Create("PING"))).IsError;
    }

    private static async Task<long> CountSlotMapRequestsAsync(FormedTopology topology)
    {
        var count = 0L;
        foreach (var server in topology.Servers.DataNodes)
        {
            count += await CountSlotMapRequestsAsync(server);
        }

        return count;
    }

    private static Task<long> CountSlotMapRequestsAsync(RedisProcess server) =>
        ReadCountAsync(server, "commandstats", "cmdstat_cluster|slots:calls=");

    /// <summary>Returns the number of MOVED or ASK replies that the servers have sent since their statistics were reset.</summary>
    private static async Task<long> CountRedirectionsAsync(FormedTopology topology, string code)
    {
        var count = 0L;
        foreach (var server in topology.Servers.DataNodes)
        {
            count += await ReadCountAsync(server, "errorstats", $"errorstat_{code}:count=");
        }

        return count;
    }

    /// <summary>Returns the first number on the <c>INFO</c> line that has the specified prefix, or 0 if there is no such line.</summary>
    private static async Task<long> ReadCountAsync(RedisProcess server, string section, string start)
    {
        await using var node = new NodeConnection(new() { Endpoint = server.Endpoint });
        await node.WaitUntilConnectedAsync();
        var statistics = (await node.ExecuteAsync(RedisCommand.Create("INFO", section))).AsString();
        var line = statistics.Split('\n').FirstOrDefault(line => line.StartsWith(start, StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line[start.Length..].Split(',')[0], System.Globalization.CultureInfo.InvariantCulture);
    }
}
