using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>Verifies that a manual failover doesn't lose any acknowledged writes.</summary>
public sealed class PlannedFailoverTests
{
    private const int Failovers = 3;
    private const int Writers = 8;

    public static TheoryData<RedisMode> Modes => [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster];

    [Theory]
    [MemberData(nameof(Modes))]
    [Trait("Duration", "Long")]
    public async Task A_manual_failover_loses_no_acknowledged_writes(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        using var stop = new CancellationTokenSource();
        var writing = Enumerable.Range(0, Writers).Select(writer => WriteUntilAsync(topology, writer, stop.Token)).ToList();

        for (var iteration = 0; iteration < Failovers; iteration++)
        {
            await topology.Administrator.FailOverAsync(replica: null, CancellationToken.None);
        }

        await stop.CancelAsync();
        var acknowledged = (await Task.WhenAll(writing)).SelectMany(keys => keys).ToList();
        await using var checker = RedisConnection.Create(FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts());
        var lost = new List<string>();
        foreach (var keys in acknowledged.Chunk(1000))
        {
            var values = await Task.WhenAll(keys.Select(key => checker.ExecuteAsync(RedisCommand.Create("GET", key)).AsTask()));
            lost.AddRange(keys.Where((_, index) => values[index].IsNull));
        }

        Assert.NotEmpty(acknowledged);
        Assert.Empty(lost);
    }

    /// <summary>Verifies that every write has a known outcome during a manual failover.</summary>
    /// <remarks>
    /// The old master pauses writes during the failover and then rejects them. A client that discovers the new master early must wait for
    /// those rejections.
    /// </remarks>
    [Theory]
    [MemberData(nameof(Modes))]
    [Trait("Duration", "Long")]
    public async Task A_manual_failover_leaves_no_write_with_an_unknown_outcome(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        var options = FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts();
        await using var first = RedisConnection.Create(options);
        await using var second = RedisConnection.Create(options);
        using var stop = new CancellationTokenSource();
        IRedisConnection[] clients = [first, second];
        var writing = Enumerable.Range(0, Writers).Select(writer =>
            CountAsync(clients[writer % clients.Length], $"count:{writer}", stop.Token)).ToList();

        for (var iteration = 0; iteration < Failovers; iteration++)
        {
            await topology.Administrator.FailOverAsync(replica: null, CancellationToken.None);
        }

        await stop.CancelAsync();
        var acknowledged = await Task.WhenAll(writing);
        for (var writer = 0; writer < Writers; writer++)
        {
            Assert.Equal(acknowledged[writer], (await first.ExecuteAsync(RedisCommand.Create("INCRBY", $"count:{writer}", 0))).AsInt64());
        }
    }

    [Fact]
    public async Task A_replica_with_priority_0_is_promoted_only_on_request()
    {
        await using var topology = await FormedTopology.CreateAsync(await MasterReplicaServers.StartAsync());
        var (first, second) = (topology.Servers.DataNodes[1].Endpoint, topology.Servers.DataNodes[2].Endpoint);
        await topology.RunAsync(first, RedisCommand.Create("CONFIG", "SET", "replica-priority", 0));

        Assert.Equal(second, (await topology.Administrator.FailOverAsync(replica: null, CancellationToken.None)).NewMaster);

        await topology.RunAsync(topology.Servers.DataNodes[0].Endpoint, RedisCommand.Create("CONFIG", "SET", "replica-priority", 0));
        await Assert.ThrowsAsync<RedisAdministrationException>(() =>
            topology.Administrator.FailOverAsync(replica: null, CancellationToken.None));
        Assert.Equal(first, (await topology.Administrator.FailOverAsync(first, CancellationToken.None)).NewMaster);
    }

    /// <summary>Increments a counter until cancellation is requested.</summary>
    /// <returns>The number of acknowledged increments.</returns>
    private static async Task<long> CountAsync(IRedisConnection client, string key, CancellationToken stop)
    {
        var count = 0L;
        while (!stop.IsCancellationRequested)
        {
            await client.ExecuteAsync(RedisCommand.Create("INCR", key), CancellationToken.None);
            count++;
        }

        return count;
    }

    private static async Task<List<string>> WriteUntilAsync(FormedTopology topology, int writer, CancellationToken stop)
    {
        var acknowledged = new List<string>();
        for (var number = 0; !stop.IsCancellationRequested; number++)
        {
            var key = $"{writer}:{number}";
            try
            {
                await topology.WriteAsync(key, "x");
                acknowledged.Add(key);
            }
            catch (RedisUnavailableException)
            {
                // The write wasn't acknowledged, so it may or may not have been applied.
            }
        }

        return acknowledged;
    }
}
