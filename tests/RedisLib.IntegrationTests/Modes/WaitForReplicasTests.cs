using RedisLib.Administration;
using RedisLib.IntegrationTests.Modes.Raft;
using RedisLib.Locks;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>Tests <see cref="RedisOptions.WaitForReplicas"/>.</summary>
public sealed class WaitForReplicasTests
{
    private const string Key = "{k}counter";
    private const string WriteThenFail = "redis.call('INCR', KEYS[1]) return redis.error_reply('OOPS too late')";

    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(25);
    private static readonly RedisCommand Increment = RedisCommand.Create("INCR", Key);
    private static readonly byte[] Value = "1"u8.ToArray();

    public static TheoryData<RedisMode> Modes => [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster];

    [Theory]
    [MemberData(nameof(Modes))]
    [Trait("Duration", "Long")]
    public async Task A_write_completes_only_after_a_replica_acknowledges_it(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        await using var patient = Connect(topology, Long);
        await using var hasty = Connect(topology, Short);
        var master = (await patient.WriteAsync("{k}first", Value)).ServedBy;
        var replicas = await PauseReplicasAsync(topology);

        var failures = await Task.WhenAll(
            AssertUnknownAsync(hasty.WriteAsync("{k}set", Value).AsTask()),
            AssertUnknownAsync(hasty.ExecuteAsync(Increment).AsTask()),
            AssertUnknownAsync(hasty.ExecuteTransactionAsync([Increment], isRepeatable: true).AsTask()),
            AssertUnknownAsync(hasty.ExecuteAsync(RedisCommand.Create("EVAL", "redis.call('INCR', KEYS[1])", 1, Key)).AsTask()),
            AssertUnknownAsync(hasty.ExecuteAsync(RedisCommand.Create("EVAL", WriteThenFail, 1, Key)).AsTask()),
            AssertUnknownAsync(hasty.ExecuteAsync(RedisCommand.Create("MSET", "a", 1, "b", 2, "c", 3)).AsTask()),
            AssertUnknownAsync(new RedisLocks(hasty).TryAcquireAsync("lock", Long, TimeSpan.Zero).AsTask()));

        Assert.All(failures, failure => Assert.Contains("only 0 of the 1 required replicas", failure.Message));
        Assert.Equal("4", (await hasty.ExecuteAsync(RedisCommand.Create("GET", Key))).AsString());

        // Reads and role queries complete while a WAIT is blocked.
        var pending = patient.ExecuteAsync(Increment).AsTask();
        await WaitUntilBlockedAsync(topology, master);
        Assert.Equal("5", (await patient.QueryAsync(RedisCommand.Create("GET", Key))).AsString());
        Assert.Equal(NodeRole.Master, (await patient.DescribeAsync()).Nodes.Single(node => node.Endpoint == master).Role);
        Assert.False(pending.IsCompleted);

        replicas.ForEach(replica => replica.Resume());
        Assert.Equal(5, (await pending).AsInt64());

        // The server closes the connection after it replies to EXEC. A WAIT on the next connection would succeed without covering anything.
        var kill = RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no");
        await AssertUnknownAsync(patient.ExecuteTransactionAsync([Increment, kill], isRepeatable: true).AsTask());
        Assert.Equal(7, (await patient.ExecuteAsync(Increment)).AsInt64());
    }

    [Fact]
    public async Task Concurrent_writes_share_a_WAIT()
    {
        const int Writes = 500;
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica);
        var master = topology.Connection.MasterEndpoint!.Value;
        Assert.Equal(0, await CountWaitsAsync(topology, master));
        await using var client = Connect(topology, TimeSpan.FromMilliseconds(500));
        await client.ExecuteAsync(RedisCommand.Create("PING"));
        await PauseReplicasAsync(topology);

        await Task.WhenAll(Enumerable.Range(0, Writes).Select(_ => AssertUnknownAsync(client.ExecuteAsync(Increment).AsTask())));

        Assert.InRange(await CountWaitsAsync(topology, master), 1, 10);
        Assert.Equal($"{Writes}", (await client.QueryAsync(RedisCommand.Create("GET", Key))).AsString());
    }

    [Fact]
    public async Task An_error_reply_is_final_unless_a_script_may_have_written_data_that_is_not_replicated()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica);
        var master = topology.Connection.MasterEndpoint!.Value;
        await using var client = Connect(topology, Long);
        Assert.Equal("OOPS", await GetErrorCodeAsync(RedisCommand.Create("EVAL", WriteThenFail, 1, Key)));
        Assert.Equal(1, await CountWaitsAsync(topology, master));

        Assert.Equal("WRONGTYPE", await GetErrorCodeAsync(RedisCommand.Create("LPUSH", Key, 1)));
        Assert.Equal("NOSCRIPT", await GetErrorCodeAsync(RedisCommand.Create("EVALSHA", new string('0', 40), 0)));
        Assert.Equal(1, await CountWaitsAsync(topology, master));

        await topology.RunAsync(master, RedisCommand.Create("ACL", "SETUSER", "default", "-wait"));
        Assert.Contains("NOPERM", (await AssertUnknownAsync(client.ExecuteAsync(Increment).AsTask())).Message);

        async Task<string> GetErrorCodeAsync(RedisCommand command) =>
            (await Assert.ThrowsAsync<RedisServerException>(() => client.ExecuteAsync(command).AsTask())).Code;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_write_that_is_rejected_with_NOREPLICAS_is_reported_as_not_applied(int waitForReplicas)
    {
        await using var server = await RedisProcess.StartAsync("min-replicas-to-write 1");
        await using var client = RedisConnection.Create(
            new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint], WaitForReplicas = waitForReplicas }
                .WithShortTimeout());
        await Eventually.Is(async () => !(await client.ExecuteAsync(RedisCommand.Create("PING"))).IsNull);

        // Repeat the writes, because the result of a retry that is still unanswered at the deadline is unknown.
        await Eventually.Is(async () =>
        {
            Task[] writes =
            [
                client.WriteAsync("set", Value).AsTask(),
                client.ExecuteTransactionAsync([RedisCommand.Create("INCR", "transaction")]).AsTask(),
                client.ExecuteAsync(RedisCommand.Create("EVAL", "redis.call('INCR', KEYS[1])", 1, "script")).AsTask(),
            ];

            foreach (var write in writes)
            {
                var failure = await Assert.ThrowsAsync<RedisUnavailableException>(() => write);
                Assert.False(failure.MayHaveBeenApplied, failure.Message);
                Assert.Contains("NOREPLICAS", failure.Message);
            }

            return true;
        });
    }

    [Fact]
    public async Task A_write_that_is_in_flight_when_its_connection_is_lost_is_not_retried()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica);
        await using var client = Connect(topology, Long);
        var master = (await client.WriteAsync("first", Value)).ServedBy;
        await topology.RunAsync(master, RedisCommand.Create("CLIENT", "PAUSE", 25_000, "WRITE"));
        var write = client.ExecuteTransactionAsync([Increment], isRepeatable: true).AsTask();
        await WaitUntilBlockedAsync(topology, master);

        await topology.RunAsync(master, RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal"));
        await topology.RunAsync(master, RedisCommand.Create("CLIENT", "UNPAUSE"));

        await AssertUnknownAsync(write);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    [Trait("Duration", "Long")]
    public async Task A_write_has_an_unknown_outcome_if_the_master_is_demoted_during_WAIT(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        await using var client = Connect(topology, Long);
        await using var blocked = Connect(topology, Long, replicas: 3);
        var first = await client.WriteAsync("{k}first", Value);
        await Eventually.Is(async () => (first = await client.WriteAsync("{k}first", Value)).Replica is not null);
        var write = blocked.ExecuteAsync(Increment).AsTask();
        await WaitUntilBlockedAsync(topology, first.ServedBy);

        await topology.Administrator.FailOverAsync(mode == RedisMode.Cluster ? first.Replica : null, CancellationToken.None);

        Assert.Contains("WAIT failed", (await AssertUnknownAsync(write)).Message);
        Assert.Equal(2, (await client.ExecuteAsync(Increment)).AsInt64());
    }

    [Fact]
    public async Task A_redirected_write_waits_for_the_replicas_of_the_node_that_ran_it()
    {
        var servers = await ClusterServers.StartAsync();
        await using var topology = await FormedTopology.CreateAsync(servers);
        await using var client = Connect(topology, Long);
        await client.WriteAsync("{k}first", Value);
        var (source, target) = await servers.OpenSlotAsync(HashSlot.Of(Key));
        var before = await CountWaitsAsync(topology, source);

        Assert.Equal(target, (await client.WriteAsync(Key, Value)).ServedBy);

        Assert.Equal((before, 1), (await CountWaitsAsync(topology, source), await CountWaitsAsync(topology, target)));
    }

    [Fact]
    public async Task The_setting_has_no_effect_in_Raft_mode()
    {
        await using var group = await RaftGroup.CreateAsync();
        await using var client = RedisConnection.Create(RaftGroup.OptionsFor(group.Servers) with { WaitForReplicas = 9 });

        Assert.Equal(1, (await client.ExecuteAsync(Increment)).AsInt64());
    }

    private static IRedisConnection Connect(FormedTopology topology, TimeSpan timeout, int replicas = 1) => RedisConnection.Create(
        FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts() with
        {
            WaitForReplicas = replicas,
            WaitForReplicasTimeout = timeout,
        });

    private static async Task<RedisUnavailableException> AssertUnknownAsync(Task write)
    {
        var failure = await Assert.ThrowsAsync<RedisUnavailableException>(() => write);
        Assert.True(failure.MayHaveBeenApplied, failure.Message);
        Assert.True(failure.IsUnconfirmed, $"The caches would retry this write: {failure.Message}");
        return failure;
    }

    private static async Task<List<RedisProcess>> PauseReplicasAsync(FormedTopology topology)
    {
        TopologyDescription? seen = null;
        await Eventually.Is(
            async () => (seen = await topology.Administrator.DescribeAsync(CancellationToken.None)).Health == TopologyHealth.Healthy);
        var replicas = seen!.Replicas.Select(replica => topology.Server(replica)).ToList();
        replicas.ForEach(replica => replica.Pause());
        return replicas;
    }

    private static Task WaitUntilBlockedAsync(FormedTopology topology, RedisEndpoint master) => Eventually.Is(async () =>
        (await topology.RunAsync(master, RedisCommand.Create("INFO", "clients"))).AsString().Contains("blocked_clients:1"));

    private static async Task<int> CountWaitsAsync(FormedTopology topology, RedisEndpoint node)
    {
        var statistics = (await topology.RunAsync(node, RedisCommand.Create("INFO", "commandstats"))).AsString();
        return statistics.Split("cmdstat_wait:calls=") is [_, var calls] ? int.Parse(calls.Split(',')[0]) : 0;
    }
}
