using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>Tests servers that restrict which commands a client can run, such as managed services and hardened deployments.</summary>
public sealed class RestrictedCommandsTests
{
    /// <summary>
    /// ACL rules that allow <c>GET</c>, <c>SET</c> and the commands that the client itself sends, as listed in docs/reference/client.md.
    /// </summary>
    private const string Documented = "-@all +get +set +hello +ping +role +info";

    [Theory]
    [InlineData(RedisMode.MasterReplica, Documented)]
    [InlineData(RedisMode.Sentinel, Documented)]
    [InlineData(RedisMode.Cluster, $"{Documented} +cluster|slots +cluster|nodes +readonly +asking")]
    [Trait("Duration", "Long")]
    public async Task A_restricted_user_writes_to_masters_and_reads_from_replicas(RedisMode mode, string documented)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        await WriteAndReadAsync(topology, "cautious", "+@all -@admin -@dangerous");
        await WriteAndReadAsync(topology, "documented", documented);
    }

    [Theory]
    [InlineData("ROLE")]
    [InlineData("INFO")]
    [InlineData("HELLO")]
    [InlineData("CONFIG")]
    [InlineData("CLIENT")]
    [InlineData("ROLE", "INFO")]
    [InlineData("ROLE", "HELLO", "CLIENT")]
    public async Task A_master_and_replica_serve_requests_with_disabled_commands(params string[] commands)
    {
        string[] renamed = [.. commands.Select(command => $"rename-command {command} \"\"")];
        await using var master = await RedisProcess.StartAsync(renamed);
        await using var replica = await RedisProcess.StartAsync([.. renamed, $"replicaof {master.Endpoint.Host} {master.Endpoint.Port}"]);
        await using var connection = RedisConnection.Create(new RedisOptions
        {
            Mode = RedisMode.MasterReplica,
            Endpoints = [master.Endpoint, replica.Endpoint],
            ClientName = "test",
            ReadFrom = ReadPreference.Replica,
        });

        await Eventually.Is(async () => (await connection.WriteAsync("key", "value"u8.ToArray())).ServedBy == master.Endpoint);
        await Eventually.Is(async () => await connection.ReadAsync("key") is { Text: "value" } read && read.ServedBy == replica.Endpoint);
    }

    [Fact]
    public async Task A_password_echoed_by_a_server_without_AUTH_does_not_appear_in_logs_or_errors()
    {
        await using var server = await RedisProcess.StartAsync("rename-command HELLO \"\"", "rename-command AUTH \"\"");
        using var logs = new RecordedLogs();
        await using var connection = RedisConnection.Create(
            new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint], Password = "SECRET" }.WithShortTimeout(),
            logs);

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(async () =>
            await connection.WriteAsync("key", "value"u8.ToArray()));

        Assert.Contains("unknown command 'AUTH'", exception.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(
            "SECRET", string.Join('\n', logs.Entries.Select(entry => entry.Text).Append(exception.ToString())), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_separate_sentinel_user_needs_only_the_documented_commands()
    {
        await using var topology = await FormedTopology.CreateAsync(await SentinelServers.StartAsync(replicas: 1, password: "p"));
        foreach (var sentinel in topology.Servers.Sentinels)
        {
            await topology.RunAsync(sentinel.Endpoint, RedisCommand.Create(
                "ACL", "SETUSER", "watcher", "on", ">secret", "&*", "-@all", "+hello", "+ping", "+subscribe", "+sentinel"));
        }

        await using var connection = RedisConnection.Create(FormedTopology.OptionsFor(topology.Servers)
            .WithLongTimeouts() with { SentinelUser = "watcher", SentinelPassword = "secret", ReadFrom = ReadPreference.Replica });

        Assert.Equal(topology.Connection.MasterEndpoint, (await connection.WriteAsync("key", "value"u8.ToArray())).ServedBy);
        await Eventually.Is(async () =>
            await connection.ReadAsync("key") is { Text: "value" } read && read.ServedBy != connection.MasterEndpoint);
    }

    [Fact]
    public async Task A_single_endpoint_is_treated_as_the_master_if_its_role_cannot_be_queried()
    {
        await using var server = await RedisProcess.StartAsync(
            "rename-command ROLE \"\"", "rename-command INFO \"\"", "rename-command HELLO \"\"");
        await using var connection = RedisConnection.Create(
            new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint] }.WithLongTimeouts());

        Assert.Equal(server.Endpoint, (await connection.WriteAsync("key", "value"u8.ToArray())).ServedBy);
        Assert.Equal("value", (await connection.ReadAsync("key")).Text);
    }

    [Fact]
    public async Task A_cluster_without_READONLY_is_read_from_its_masters()
    {
        await using var topology = await FormedTopology.CreateAsync(
            await ClusterServers.StartAsync(configLines: "rename-command READONLY \"\""), options => options);

        var write = await topology.WriteAsync("key", "value");

        Assert.Equal(write.ServedBy, (await topology.Connection.ReadAsync("key")).ServedBy);
    }

    private static async Task WriteAndReadAsync(FormedTopology topology, string user, string rules)
    {
        foreach (var server in topology.Servers.DataNodes)
        {
            await topology.RunAsync(
                server.Endpoint, RedisCommand.Create(
                    "ACL", ["SETUSER", user, "on", ">secret", "~*", .. rules.Split(' ').Select(rule => (RedisArgument)rule)]));
        }

        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(topology.Servers)
                .WithLongTimeouts() with { User = user, Password = "secret", SentinelPassword = "", ReadFrom = ReadPreference.Replica });

        var master = (await connection.WriteAsync("key", "value"u8.ToArray())).ServedBy;
        await Eventually.Is(async () => await connection.ReadAsync("key") is { Text: "value" } read && read.ServedBy != master);
        Assert.Null((await connection.ReadAsync("nowhere")).Value);
    }
}
