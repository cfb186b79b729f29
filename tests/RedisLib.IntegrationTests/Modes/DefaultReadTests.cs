using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>Tests where reads go if the app doesn't set <see cref="RedisOptions.ReadFrom"/>.</summary>
public sealed class DefaultReadTests
{
    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task Reads_go_to_the_master(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        var master = (await topology.WriteAsync("key", "1")).ServedBy;
        await using var reader = RedisConnection.Create(FormedTopology.OptionsFor(topology.Servers));

        await Eventually.Is(async () => (await reader.ReadRandomAsync("key")).ServedBy != master);

        Assert.Equal(master, (await reader.ReadAsync("key")).ServedBy);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public async Task Without_a_master_a_replica_serves_reads_only_on_request(bool hasNearCache)
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica);
        var master = (await topology.WriteAsync("key", "1")).ServedBy;
        await topology.WaitForReplicationAsync();
        var options = FormedTopology.OptionsFor(topology.Servers) with { NearCache = hasNearCache ? new() : null };
        await using var strict = RedisConnection.Create(options.WithShortTimeout());
        await using var lenient = RedisConnection.Create(options with { ReadFrom = ReadPreference.PreferMaster });
        await Eventually.Is(() => strict.ReplicaEndpoint is not null && lenient.ReplicaEndpoint is not null);

        await topology.Server(master).KillAsync();

        var read = await lenient.ReadAsync("key");
        Assert.True(read.Text == "1" && read.ServedBy != master);
        Task[] reads =
        [
            strict.ReadAsync("key").AsTask(),
            strict.ReadFieldsAsync("hash", new(["field"])).AsTask(),
            strict.QueryAsync(RedisCommand.Create("GET", "key")).AsTask(),
        ];
        await Assert.AllAsync(reads, async call => Assert.Contains(
            "PreferMaster", (await Assert.ThrowsAsync<RedisUnavailableException>(() => call)).Message, StringComparison.Ordinal));

        // A random read accepts any node, even for a key whose write wasn't confirmed.
        await Assert.ThrowsAnyAsync<RedisUnavailableException>(() => strict.WriteAsync("key", "2"u8.ToArray()).AsTask());
        Assert.Equal("1", (await strict.ReadRandomAsync("key")).Text);
    }

    [Fact]
    public async Task A_read_waits_for_the_next_master()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica);
        var master = (await topology.WriteAsync("key", "1")).ServedBy;
        await topology.WaitForReplicationAsync();
        await using var reader = RedisConnection.Create(FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts());
        await reader.ReadAsync("key");
        await topology.Server(master).KillAsync();

        var reading = reader.ReadAsync("key").AsTask();
        await topology.Administrator.FailOverAsync(replica: null, CancellationToken.None);

        var read = await reading;
        Assert.Equal(("1", await topology.WriteToAnotherMasterAsync(master)), (read.Text, read.ServedBy));
    }
}
