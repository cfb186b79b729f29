using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Routing;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

/// <summary>Tests commands that involve more than one cluster node.</summary>
public sealed class WholeClusterTests
{
    private const int Keys = 50;

    /// <summary>Commands that have routing tips only in Redis versions newer than the test server.</summary>
    private static readonly string[] CommandsWithNewerTips =
        ["acl|setuser", "acl|deluser", "acl|load", "acl|save", "config|resetstat", "config|rewrite", "latency|reset"];

    [Fact]
    public async Task Command_routing_matches_the_servers_command_tips()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = new NodeConnection(new() { Endpoint = server.Endpoint });
        await connection.WaitUntilConnectedAsync();
        var commands = (await connection.ExecuteAsync(RedisCommand.Create("COMMAND"))).AsArray().SelectMany(WithSubcommands).ToList();

        var differing = commands
            .Where(command => !CommandsWithNewerTips.Contains(command.AsArray()[0].AsString()))
            .Select(command => (Command: ToCommand(command), Tips: command.AsArray()[7].AsArray().Select(tip => tip.AsString()).ToList()))
            .Where(command => SharedConnectionRules.GetError(command.Command) is null)
            .Where(command => CommandPolicy.Find(command.Command) != GetExpectedPolicy(command.Command, command.Tips))
            .Select(command => $"{command.Command.Name} {string.Join(' ', command.Tips)}: {CommandPolicy.Find(command.Command)}");

        Assert.True(commands.Count > 300);
        Assert.Empty(differing);
        Assert.Equal(
            commands.Where(command => command.AsArray()[7].AsArray().Any(tip => tip.AsString() == "request_policy:multi_shard"))
                .Select(command => ToCommand(command).Name).Except(["MSETNX"]),
            commands.Select(command => SplitCommand.TryCreate(ToCommand(command))?.Name).OfType<string>());
    }

    [Fact]
    public async Task Cross_slot_commands_behave_as_on_a_single_server_and_report_partial_writes()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);
        string[] keys = [.. Enumerable.Range(0, 2000).Select(i => $"key:{i}"), "key:0"];

        Assert.Equal("OK", (await ExecuteAsync(topology, "MSET", [.. keys.SelectMany(key => new[] { key, key })])).AsString());
        var values = await topology.Connection.QueryAsync(RedisCommand.Create("MGET", ["none", .. keys]));
        Assert.Equal(["nil", .. keys], values.AsArray().Select(value => value.IsNull ? "nil" : value.AsString()));
        Assert.Equal(2000, (await topology.Connection.QueryAsync(RedisCommand.Create("KEYS", "key:*"))).AsArray().Count);
        Assert.Equal(2001, (await ExecuteAsync(topology, "EXISTS", keys)).AsInt64());
        Assert.Equal(2, (await ExecuteAsync(topology, "TOUCH", "key:1", "none", "key:2")).AsInt64());
        Assert.Equal(2, (await ExecuteAsync(topology, "UNLINK", "key:1", "none", "key:2")).AsInt64());
        Assert.Equal(1998, (await ExecuteAsync(topology, "DEL", keys)).AsInt64());

        await ExecuteAsync(topology, "ACL", "SETUSER", "default", "resetkeys", "~key:*");
        await Assert.ThrowsAsync<RedisServerException>(() => ExecuteAsync(topology, "MSET", "a", "1", "b", "2"));
        await Assert.ThrowsAsync<RedisServerException>(() => ExecuteAsync(topology, "MGET", "a", "key:1"));
        var partly = await Assert.ThrowsAsync<RedisUnavailableException>(() => ExecuteAsync(topology, "MSET", "a", "1", "key:1", "2"));
        Assert.True(partly.MayHaveBeenApplied);
    }

    [Fact]
    public async Task Keys_are_counted_listed_and_deleted_on_all_shards()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithLongTimeouts);
        await ExecuteAsync(topology, "FLUSHALL");
        for (var i = 0; i < Keys; i++)
        {
            await topology.WriteAsync($"key:{i}", "value");
        }

        Assert.Equal(Keys, (await ExecuteAsync(topology, "DBSIZE")).AsInt64());
        Assert.Equal(Keys, (await ExecuteAsync(topology, "KEYS", "key:*")).AsArray().Select(key => key.AsString()).Distinct().Count());
        Assert.Equal("OK", (await ExecuteAsync(topology, "FLUSHDB")).AsString());
        Assert.Equal(0, (await ExecuteAsync(topology, "DBSIZE")).AsInt64());

        Assert.True((await ExecuteAsync(topology, "RANDOMKEY")).IsNull);
        await topology.WriteAsync("only", "value");
        Assert.Equal("only", (await ExecuteAsync(topology, "RANDOMKEY")).AsString());
    }

    [Fact]
    public async Task Settings_and_scripts_reach_every_node()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(password: "secret"));
        await ExecuteAsync(topology, "CONFIG", "SET", "slowlog-max-len", "77");
        var script = (await ExecuteAsync(topology, "SCRIPT", "LOAD", "return 7")).AsString();

        foreach (var server in topology.Servers.DataNodes)
        {
            Assert.Equal("77", (await topology.RunAsync(server.Endpoint, RedisCommand.Create("CONFIG", "GET", "slowlog-max-len"))).AsMap()[
                "slowlog-max-len"].AsString());
            Assert.Equal(
                1, (await topology.RunAsync(server.Endpoint, RedisCommand.Create("SCRIPT", "EXISTS", script))).AsArray()[0].AsInt64());
        }

        await topology.RunAsync(topology.Connection.MasterEndpoint!.Value, RedisCommand.Create("SCRIPT", "FLUSH"));
        Assert.Equal(0, (await ExecuteAsync(topology, "SCRIPT", "EXISTS", script)).AsArray()[0].AsInt64());
        Assert.Equal("NOTBUSY", (await Assert.ThrowsAsync<RedisServerException>(() => ExecuteAsync(topology, "SCRIPT", "KILL"))).Code);
    }

    [Fact]
    public async Task SCAN_is_rejected_because_a_cursor_is_specific_to_one_node()
    {
        await using var connection = RedisConnection.Create(
            new RedisOptions { Mode = RedisMode.Cluster, Endpoints = [new RedisEndpoint("127.0.0.1", FreePorts.Next())] });

        var exception = await Assert.ThrowsAsync<ArgumentException>(async () =>
            await connection.ExecuteAsync(RedisCommand.Create("SCAN", "0")));

        Assert.StartsWith("SCAN is not supported on a cluster connection because its reply", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broadcast_command_fails_if_a_shard_is_unavailable()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync(), TestTimeouts.WithShortTimeout);
        var master = topology.Servers.DataNodes[2].Endpoint;
        var shard = (await topology.Connection.DescribeAsync()).Nodes.Where(node =>
            node.Endpoint == master || node.MasterEndpoint == master).ToList();
        await Task.WhenAll(shard.Select(node => topology.Server(node.Endpoint).KillAsync()));

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(() => ExecuteAsync(topology, "FLUSHALL"));

        Assert.Contains(shard, node => exception.Message.Contains($"{node.Endpoint}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_command_that_one_shard_rejects_is_reported_as_possibly_applied()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync());
        await topology.RunAsync(topology.Servers.DataNodes[0].Endpoint, RedisCommand.Create("ACL", "SETUSER", "default", "-flushall"));

        // Retry, because if the shard that rejects the command is tried first, no other shard runs it and the server error is returned
        // unchanged.
        await Eventually.Is(async () =>
            await Assert.ThrowsAnyAsync<RedisException>(() =>
                ExecuteAsync(topology, "FLUSHALL")) is RedisUnavailableException { MayHaveBeenApplied: true });
    }

    private static Task<RespValue> ExecuteAsync(FormedTopology topology, string name, params string[] arguments) =>
        topology.Connection.ExecuteAsync(RedisCommand.Create(name, [.. arguments.Select(argument => (RedisArgument)argument)])).AsTask();

    private static IEnumerable<RespValue> WithSubcommands(RespValue command) => [command, .. command.AsArray()[9].AsArray()];

    /// <summary>Creates a command from a <c>COMMAND</c> reply entry. Subcommand names have the form <c>config|set</c>.</summary>
    private static RedisCommand ToCommand(RespValue command) =>
        command.AsArray()[0].AsString().Split('|') is [var container, var name]
            ? RedisCommand.Create(container, name)
            : RedisCommand.Create(command.AsArray()[0].AsString());

    private static CommandPolicy? GetExpectedPolicy(RedisCommand command, List<string> tips)
    {
        if (command.Name == "PING" || (tips.Contains("response_policy:special") && command.Name is not ("SCAN" or "RANDOMKEY")))
        {
            // The reply from a single node is sufficient for these commands.
            return null;
        }

        var response = tips.Find(tip => tip.StartsWith("response_policy:", StringComparison.Ordinal))?.Split(':')[1];
        return tips.Find(tip => tip.StartsWith("request_policy:", StringComparison.Ordinal))?.Split(':')[1] is not (("all_shards"
            or "all_nodes" or "special") and var request)
            ? null
            : new CommandPolicy(request == "all_nodes", response switch
            {
                null when command.Name == "RANDOMKEY" => ReplyCombination.AnyFound,
                null when request != "special" => ReplyCombination.Concatenation,
                "all_succeeded" => ReplyCombination.AllSucceeded,
                "one_succeeded" => ReplyCombination.OneSucceeded,
                "agg_sum" => ReplyCombination.Sum,
                "agg_logical_and" => ReplyCombination.LogicalAnd,
                _ => ReplyCombination.None,
            });
    }
}
