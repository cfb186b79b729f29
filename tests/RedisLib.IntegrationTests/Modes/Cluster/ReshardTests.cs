using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

public sealed class ReshardTests
{
    private const int Keys = 5000;

    private static readonly RedisProcessOptions Server = new() { Password = "secret", ConfigLines = ["repl-diskless-sync-delay 0"] };

    [Fact]
    [Trait("Duration", "Long")]
    public Task A_replica_becomes_a_shard_and_leaves_again_without_failing_or_losing_a_write() => GrowAndShrinkAsync(Server, "migrate");

    [ServerFact(CurrentServers.Redis)]
    [Trait("Duration", "Long")]
    public Task Redis_8_moves_slots_with_atomic_migration() =>
        GrowAndShrinkAsync(Server with { Executable = CurrentServers.Find(CurrentServers.Redis)! }, "cluster|migration");

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Duration", "Long")]
    public Task Valkey_9_moves_slots_with_atomic_migration() =>
        GrowAndShrinkAsync(Server with { Executable = CurrentServers.Find(CurrentServers.Valkey)! }, "cluster|migrateslots");

    [Fact]
    public async Task A_move_waits_for_a_connection_that_is_slow_to_open()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 0);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var connections = new MoveConnections(new(servers.Specification, nodes), nodes, servers.Specification);
        var node = servers.DataNodes[0].Endpoint;
        await nodes.WaitUntilReadyAsync([node], CancellationToken.None);

        // The pause also delays the handshake of a new connection.
        await nodes.RunAsync(node, RedisCommand.Create("CLIENT", "PAUSE", 400, "ALL"), CancellationToken.None);
        var reply = await connections.RunAsync(new(node, new Dictionary<string, string>(), [], null, null), RedisCommand.Create("PING"));

        Assert.Equal("PONG", reply.AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_former_replica_that_has_the_epoch_of_a_master_can_become_a_shard()
    {
        await using var servers = await ClusterServers.StartAsync(masters: 2, replicasPerMaster: 0);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        var (owner, empty) = (servers.DataNodes[0], servers.DataNodes[1]);
        await nodes.WaitUntilReadyAsync([owner.Endpoint, empty.Endpoint], CancellationToken.None);

        // Both nodes have epoch 1. The owner has the lower ID, so it must resolve the collision, but it remembers epoch 2 for the other.
        await RestartWithAsync(owner, FormatNode('a', owner, "myself,master", 1) + " 0-16383", FormatNode('b', empty, "master", 2));
        await RestartWithAsync(empty, FormatNode('a', owner, "master", 1) + " 0-16383", FormatNode('b', empty, "myself,master", 1));
        await using var administrator = TopologyAdministrator.Create(servers.Specification);

        await ((IClusterAdministrator)administrator).ReshardAsync(2, [], progress: null, CancellationToken.None);

        await Eventually.Is(async () => (await administrator.DescribeAsync(CancellationToken.None)).Nodes
            .All(node => node.Slots.Sum(range => range.Count) == HashSlot.Count / 2));

        static string FormatNode(char id, RedisProcess node, string flags, int epoch) =>
            $"{new string(id, 40)} {node.Endpoint}@{node.Endpoint.Port + 10000} {flags} - 0 0 {epoch} connected";

        async Task RestartWithAsync(RedisProcess server, params string[] lines)
        {
            var setting = await nodes.RunAsync(server.Endpoint, RedisCommand.Create("CONFIG", "GET", "dir"), CancellationToken.None);
            await server.KillAsync();
            await File.WriteAllLinesAsync(
                Path.Combine(setting.AsMap()["dir"].AsString(), "nodes.conf"), [.. lines, "vars currentEpoch 2 lastVoteEpoch 0"]);
            await server.RestartAsync();
        }
    }

    [Theory]
    [NightlyData("neither")]
    [InlineData("source")]
    [NightlyData("target")]
    [Trait("Duration", "Long")]
    public async Task An_interrupted_move_is_finished_even_if_one_side_has_failed_over(string killed)
    {
        await using var topology = await CreateAsync();
        await topology.WriteAsync("{tag}moved", "1");
        await topology.WriteAsync("{tag}left", "2");
        var (source, target) = await ((ClusterServers)topology.Servers).OpenSlotAsync(HashSlot.Of("tag"));
        await topology.RunAsync(source, RedisCommand.Create("MIGRATE", target.Host, target.Port, "{tag}moved", 0, 5000));
        foreach (var master in new[] { source, target })
        {
            await Eventually.Is(async () => (await topology.RunAsync(master, RedisCommand.Create("ROLE"))).AsArray() is var role
                && role[2].AsArray() is [var replica] && replica.AsArray()[2].AsInt64() == role[1].AsInt64());
        }

        await (killed == "neither" ? Task.CompletedTask : topology.Server(killed == "source" ? source : target).KillAsync());

        await ((IClusterAdministrator)topology.Administrator).ReshardAsync(3, [], progress: null, CancellationToken.None);

        await AssertBalancedAsync(topology, masters: 3);
        var values = await topology.Connection.QueryAsync(RedisCommand.Create("MGET", "{tag}moved", "{tag}left"));
        Assert.Equal(["1", "2"], values.AsArray().Select(value => value.AsString()));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_cluster_can_be_formed_again_after_the_source_of_an_open_slot_has_failed_over()
    {
        await using var topology = await CreateAsync();
        var (source, _) = await ((ClusterServers)topology.Servers).OpenSlotAsync(HashSlot.Of("tag"));
        await topology.Server(source).KillAsync();
        await Eventually.Is(async () => (await topology.Administrator.DescribeAsync(CancellationToken.None)).Masters.Count == 3);
        await topology.Server(source).RestartAsync();

        await topology.Administrator.FormAsync(CancellationToken.None);

        Assert.Single((await topology.Administrator.DescribeAsync(CancellationToken.None)).OpenSlots);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_new_shard_does_not_reload_the_keys_that_it_had_as_a_replica()
    {
        await using var topology = await CreateAsync(
            Server with { Password = null, ConfigLines = [.. Server.ConfigLines, "appendonly yes", "appendfsync no"] });
        var before = await topology.Administrator.DescribeAsync(CancellationToken.None);
        await ((IClusterAdministrator)topology.Administrator).ReshardAsync(4, [], progress: null, CancellationToken.None);
        var added = (await AssertBalancedAsync(topology, masters: 4)).Masters.Except(before.Masters).Single();
        var keys = (await topology.RunAsync(added, RedisCommand.Create("DBSIZE"))).AsInt64();

        await topology.Server(added).RestartAsync();

        Assert.Equal(keys, (await topology.RunAsync(added, RedisCommand.Create("DBSIZE"))).AsInt64());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Canceling_leaves_no_slot_open_and_a_second_call_continues()
    {
        await using var topology = await CreateAsync();
        var administrator = (IClusterAdministrator)topology.Administrator;
        using var cancel = new CancellationTokenSource();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => administrator.ReshardAsync(2, [], new Reports { Moved = cancel.Cancel }, cancel.Token));

        var canceled = await administrator.DescribeAsync(CancellationToken.None);
        Assert.Equal((3, 0), (canceled.Masters.Count, canceled.OpenSlots.Count));
        await administrator.ReshardAsync(2, [], progress: null, CancellationToken.None);
        await AssertBalancedAsync(topology, masters: 2);
    }

    [Fact]
    public async Task Resharding_is_rejected_if_the_data_would_not_fit()
    {
        await using var topology = await CreateAsync();
        var administrator = (IClusterAdministrator)topology.Administrator;
        await Task.WhenAll(
            Enumerable.Range(0, 300).Select(key => topology.Connection.WriteAsync($"large:{key}", new byte[100_000]).AsTask()));
        await Task.WhenAll(topology.Servers.DataNodes.Select(
            server => topology.RunAsync(server.Endpoint, RedisCommand.Create("CONFIG", "SET", "maxmemory", "16mb"))));
        await topology.StallAsync(topology.Servers.DataNodes[0].Endpoint);

        var failure = await Assert.ThrowsAsync<RedisAdministrationException>(
            () => administrator.ValidateReshardAsync(2, [], CancellationToken.None));
        await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.ReshardAsync(2, [], null, CancellationToken.None));
        await Assert.ThrowsAsync<RedisAdministrationException>(() => administrator.ReshardAsync(7, [], null, CancellationToken.None));

        Assert.Contains("maxmemory is 16 MiB", failure.Message, StringComparison.Ordinal);
        await AssertBalancedAsync(topology, masters: 3);
    }

    /// <summary>Goes from three shards to four and back under load, and checks which command moved the slots.</summary>
    private static async Task GrowAndShrinkAsync(RedisProcessOptions options, string expectedCommand)
    {
        await using var topology = await CreateAsync(options);
        var administrator = (IClusterAdministrator)topology.Administrator;
        const string library = "#!lua name=library\nredis.register_function('one', function() return 1 end)";
        await topology.Connection.ExecuteAsync(RedisCommand.Create("FUNCTION", "LOAD", library));
        using var stop = new CancellationTokenSource();
        var writing = IncrementAsync(topology.Connection, stop.Token);
        var progress = new Reports();

        await administrator.ReshardAsync(4, [], progress, CancellationToken.None);

        var grown = await AssertBalancedAsync(topology, masters: 4);
        Assert.Equal((4096, 4096), (progress.Last!.MovedSlots, progress.Last.TotalSlots));
        foreach (var master in grown.Masters)
        {
            Assert.Equal(1, (await topology.RunAsync(master, RedisCommand.Create("FCALL", "one", 0))).AsInt64());
        }

        // One leaving master gives up its slots, and the other hands its shard over to a replica.
        var replicated = grown.Nodes.First(node => node.Role == NodeRole.Replica).MasterEndpoint!.Value;
        RedisEndpoint[] leaving = [replicated, grown.Masters.First(master => grown.Nodes.All(node => node.MasterEndpoint != master))];
        await administrator.ReshardAsync(3, leaving, progress: null, CancellationToken.None);

        Assert.Empty((await AssertBalancedAsync(topology, masters: 3)).Masters.Intersect(leaving));
        await stop.CancelAsync();
        var increments = await writing;
        var counters = await Task.WhenAll(Enumerable.Range(0, Math.Min(Keys, increments)).Select(async key =>
            (await topology.Connection.QueryAsync(RedisCommand.Create("GET", $"counter:{key}"))).AsInt64()));
        Assert.Equal(increments, counters.Sum());

        var statistics = string.Concat(await Task.WhenAll(topology.Servers.DataNodes.Select(
            async server => (await topology.RunAsync(server.Endpoint, RedisCommand.Create("INFO", "commandstats"))).AsString())));
        Assert.Contains($"cmdstat_{expectedCommand}:", statistics, StringComparison.Ordinal);
        Assert.Equal(expectedCommand == "migrate", statistics.Contains("cmdstat_migrate:", StringComparison.Ordinal));

        await Task.WhenAll(leaving.Select(node => topology.Server(node).StopAsync()));
        administrator.SetDataNodes([.. topology.Servers.Specification.DataNodes.Where(node => !leaving.Contains(node.Endpoint))]);
        await administrator.RefreshMembershipAsync(CancellationToken.None);
        foreach (var server in topology.Servers.DataNodes.Where(server => server.IsRunning))
        {
            var nodes = await topology.RunAsync(server.Endpoint, ClusterNodesReply.Command);
            Assert.Equal(4, ClusterNodesReply.Parse(nodes.AsString(), server.Endpoint).Count);
        }
    }

    private static async Task<FormedTopology> CreateAsync(RedisProcessOptions? server = null)
    {
        // A busy machine must not fail a write, because these tests expect none to fail.
        var topology = await FormedTopology.CreateAsync(
            await ClusterServers.StartAsync(server ?? Server with { Password = null }),
            options => options with { CommandTimeout = TimeSpan.FromSeconds(10), OperationTimeout = TimeSpan.FromSeconds(20) });
        await topology.Cluster.FillAsync(Keys);
        return topology;
    }

    /// <summary>Increments counters in many slots until canceled, and returns the number of increments.</summary>
    private static async Task<int> IncrementAsync(IRedisConnection connection, CancellationToken stop)
    {
        var count = 0;
        while (!stop.IsCancellationRequested)
        {
            await connection.ExecuteAsync(RedisCommand.Create("INCR", $"counter:{count++ % Keys}"), CancellationToken.None);
        }

        return count;
    }

    private static async Task<TopologyDescription> AssertBalancedAsync(FormedTopology topology, int masters)
    {
        TopologyDescription? description = null;
        await Eventually.Is(async () =>
            (description = await topology.Administrator.DescribeAsync(CancellationToken.None)).Masters.Count == masters);
        Assert.Empty(description!.OpenSlots);
        Assert.All(
            description.Nodes.Where(node => description.Masters.Contains(node.Endpoint)),
            master => Assert.InRange(master.Slots.Sum(range => range.Count), HashSlot.Count / masters, (HashSlot.Count / masters) + 1));
        var found = await topology.Connection.QueryAsync(
            RedisCommand.Create("EXISTS", [.. Enumerable.Range(0, Keys).Select(key => (RedisArgument)$"fill:{key}")]));
        Assert.Equal(Keys, found.AsInt64());
        return description;
    }

    private sealed class Reports : IProgress<ReshardProgress>
    {
        public ReshardProgress? Last { get; private set; }

        public Action? Moved { get; init; }

        public void Report(ReshardProgress value)
        {
            Last = value;
            if (value.MovedSlots > 0)
            {
                Moved?.Invoke();
            }
        }
    }
}
