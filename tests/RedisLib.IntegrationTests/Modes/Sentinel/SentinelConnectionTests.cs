using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Sentinel;

public sealed class SentinelConnectionTests
{
    [Fact]
    public async Task Writes_move_to_the_new_master_after_the_old_master_is_killed()
    {
        await using var topology = await FormedTopology.CreateAsync(await SentinelServers.StartAsync(password: "secret"));
        var before = topology.Connection.MasterEndpoint!.Value;

        await topology.Server(before).KillAsync();
        var master = await topology.WriteToAnotherMasterAsync(before);

        Assert.Equal(master, topology.Connection.MasterEndpoint);
    }

    [Fact]
    public async Task Writes_move_to_the_new_master_after_the_old_master_stops_responding()
    {
        await using var topology = await FormedTopology.CreateAsync(await SentinelServers.StartAsync());
        var before = topology.Connection.MasterEndpoint!.Value;

        topology.Server(before).Pause();
        var master = await topology.WriteToAnotherMasterAsync(before);

        Assert.Equal(master, topology.Connection.MasterEndpoint);
    }

    [Fact]
    public async Task Replicas_serve_reads_throughout_a_failover()
    {
        await using var topology = await FormedTopology.CreateAsync(await SentinelServers.StartAsync());
        await topology.WriteAsync("key", "value");
        await topology.WaitForReplicationAsync();
        var before = topology.Connection.MasterEndpoint!.Value;

        await topology.Server(before).KillAsync();
        var writing = topology.WriteToAnotherMasterAsync(before);
        while (!writing.IsCompleted)
        {
            Assert.Equal("value", (await topology.Connection.ReadAsync("key")).Text);
        }

        await writing;
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_old_master_serves_reads_as_a_replica_when_it_comes_back()
    {
        await using var topology = await FormedTopology.CreateAsync(await SentinelServers.StartAsync(replicas: 1));
        var old = topology.Connection.MasterEndpoint!.Value;
        await topology.Server(old).KillAsync();
        await FailOverOnceAsync(topology, old);

        await topology.Server(old).RestartAsync();

        ReadResult read = default;
        await Eventually.Is(async () => (read = await topology.Connection.ReadAsync("after")).ServedBy == old, TimeSpan.FromSeconds(30));
        Assert.NotEqual(old, read.Master);
        Assert.Equal("2", read.Text);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_replaced_master_that_resumes_gets_no_writes_and_serves_reads_once_it_is_a_replica()
    {
        await using var topology = await FormedTopology.CreateAsync(await SentinelServers.StartAsync());
        var old = topology.Connection.MasterEndpoint!.Value;
        topology.Server(old).Pause();
        var now = await FailOverOnceAsync(topology, old);

        topology.Server(old).Resume();
        await using var superseded = new NodeConnection(new() { Endpoint = old });
        await superseded.WaitUntilConnectedAsync();
        var (written, polls) = (0, 0);
        var masters = new HashSet<RedisEndpoint>();
        var strays = new HashSet<string>();

        // The old master keeps acting as a master for about eight seconds, until the sentinels reconfigure it as a replica.
        await Eventually.Is(
            async () =>
            {
                masters.Add((await topology.WriteAsync($"new:{written}", "value")).ServedBy);
                written++;
                var replies = await superseded.SendBatchAsync([RedisCommand.Create("KEYS", "new:*"), RedisCommand.Create("ROLE")]);
                if (replies[1].AsArray()[0].AsString() != "master")
                {
                    return true;
                }

                polls++;
                strays.UnionWith(replies[0].AsArray().Select(key => key.AsString()));
                return false;
            },
            TimeSpan.FromSeconds(60),
            "the old master is a replica");
        Assert.NotEqual(0, polls);
        Assert.Equal([now], masters);
        Assert.Empty(strays);

        // Read the first key, which the replica has from its initial synchronization. Later writes may arrive up to a second late.
        ReadResult read = default;
        await Eventually.Is(async () => (read = await topology.Connection.ReadAsync("new:0")).ServedBy == old, TimeSpan.FromSeconds(30));
        Assert.Equal("value", read.Text);
    }

    [Fact]
    public async Task An_unreachable_sentinel_endpoint_does_not_prevent_a_failover()
    {
        await using var topology = await FormedTopology.CreateAsync(
            await SentinelServers.StartAsync(),
            options => options with { Endpoints = [new RedisEndpoint("127.0.0.1", FreePorts.Next()), options.Endpoints[0]] });

        var before = topology.Connection.MasterEndpoint!.Value;
        await topology.Server(before).KillAsync();

        await topology.WriteToAnotherMasterAsync(before);
    }

    [Fact]
    public async Task The_master_reported_by_the_sentinels_gets_no_writes_unless_it_confirms_its_role()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1, sentinels: 1);
        var (master, replica, sentinel) = (servers.DataNodes[0], servers.DataNodes[1], servers.Sentinels[0]);
        await using (var data = TopologyAdministrator.Create(servers.Specification with { Mode = RedisMode.MasterReplica, Sentinels = [] }))
        {
            await data.FormAsync(CancellationToken.None);
        }

        await using var watcher = new NodeConnection(new() { Endpoint = sentinel.Endpoint });
        await watcher.WaitUntilConnectedAsync();
        await watcher.ExecuteAsync(
            RedisCommand.Create("SENTINEL", "MONITOR", SentinelServers.ServiceName, replica.Endpoint.Host, replica.Endpoint.Port, 1));
        await using var connection = RedisConnection.Create(FormedTopology.OptionsFor(servers).WithShortTimeout());

        await Assert.ThrowsAsync<RedisUnavailableException>(async () => await connection.WriteAsync("key", "value"u8.ToArray()));

        Assert.Null(connection.MasterEndpoint);
        Assert.True(master.IsRunning);
    }

    [Fact]
    public async Task A_wrong_data_node_password_is_reported_in_the_error()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1, password: "right");
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(servers) with { Password = "wrong", SentinelPassword = "right" });

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(async () => await connection.ReadAsync("key"));

        Assert.Contains(
            $"{servers.DataNodes[0].Endpoint}: the server rejected the user name or password (WRONGPASS",
            exception.Message,
            StringComparison.Ordinal);
        Assert.False(exception.MayHaveBeenApplied);
    }

    [Fact]
    public async Task A_wrong_sentinel_password_is_reported_in_the_error()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 0, sentinels: 1, password: "right");
        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(servers).WithShortTimeout() with { SentinelPassword = "wrong" });

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(async () => await connection.ReadAsync("key"));

        Assert.Contains(
            $"{servers.Sentinels[0].Endpoint}: the server rejected the user name or password (WRONGPASS",
            exception.Message,
            StringComparison.Ordinal);
        Assert.False(exception.MayHaveBeenApplied);
    }

    [Fact]
    public async Task An_unknown_service_name_is_reported_in_the_error()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 0, sentinels: 1);
        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(servers).WithShortTimeout() with { ServiceName = "nobody" });

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(async () => await connection.ReadAsync("key"));

        Assert.Contains("nobody", exception.Message, StringComparison.Ordinal);
    }

    /// <summary>Waits for a new master, then raises the quorum to prevent a second failover.</summary>
    /// <remarks>
    /// Otherwise, the sentinels would fail over again if the new master got no CPU time for a second, and could promote the old master
    /// before it has resynchronized.
    /// </remarks>
    private static async Task<RedisEndpoint> FailOverOnceAsync(FormedTopology topology, RedisEndpoint old)
    {
        await topology.WriteToAnotherMasterAsync(old);
        await Eventually.Is(async () => (await SendToAllAsync("MASTER")).All(IsSettled), TimeSpan.FromSeconds(60));
        await SendToAllAsync("SET", "quorum", topology.Servers.Sentinels.Count + 1);
        await Eventually.Is(async () => (await SendToAllAsync("MASTER")).All(IsSettled), TimeSpan.FromSeconds(60));
        return await topology.WriteToAnotherMasterAsync(old);

        bool IsSettled(RespValue master) =>
            master.AsMap()["flags"].AsString() == "master" && master.AsMap()["port"].AsInt64() == topology.Connection.MasterEndpoint?.Port;

        Task<RespValue[]> SendToAllAsync(string subcommand, params RedisArgument[] arguments)
        {
            var command = RedisCommand.Create("SENTINEL", [subcommand, SentinelServers.ServiceName, .. arguments]);
            return Task.WhenAll(topology.Servers.Sentinels.Select(sentinel => topology.RunAsync(sentinel.Endpoint, command)));
        }
    }
}
