using System.Globalization;
using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>
/// Tests read-your-writes consistency and write retries in the modes that replicate asynchronously. All keys hash to the same slot.
/// </summary>
public sealed class WriteTrackerTests
{
    public static TheoryData<RedisMode> Modes => [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster];

    [Theory]
    [MemberData(nameof(Modes))]
    [Trait("Duration", "Long")]
    public async Task A_written_key_is_read_from_the_master_until_the_replicas_have_it(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts() with { ReadFrom = ReadPreference.Replica });
        var (master, replicas) = await ReplicateAsync(connection, "{a}old");

        // A replica with paused writes stops applying its master's updates but still serves reads.
        await RunOnAllAsync(topology, replicas, RedisCommand.Create("CLIENT", "PAUSE", 60_000, "WRITE"));
        await connection.WriteAsync("{a}1", "new"u8.ToArray());
        await connection.ExecuteAsync(RedisCommand.Create("MSET", "{a}other", "new", "{a}2", "new"));
        await connection.ExecuteTransactionAsync([RedisCommand.Create("SET", "{a}3", "new")]);
        var polls = await GetCallCountAsync(topology, replicas[0], "role");
        await Eventually.Is(async () => await GetCallCountAsync(topology, replicas[0], "role") > polls + 8);
        foreach (var key in new[] { "{a}1", "{a}2", "{a}3" })
        {
            Assert.Equal("new", (await connection.ReadAsync(key)).Text);
            Assert.Equal("new", (await connection.ReadRandomAsync(key)).Text);
        }

        await Eventually.Is(async () => (await connection.ReadAsync("{a}old")).ServedBy != master);
        await connection.ExecuteAsync(RedisCommand.Create("FLUSHALL"));
        Assert.Null((await connection.ReadAsync("{a}old")).Value);

        await RunOnAllAsync(topology, replicas, RedisCommand.Create("CLIENT", "UNPAUSE"));
        await ReplicateAsync(connection, "{a}1");
    }

    [Theory]
    [MemberData(nameof(Modes))]
    [Trait("Duration", "Long")]
    public async Task A_write_in_flight_when_the_master_dies_is_retried_only_if_the_new_master_lacks_it(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts() with { ReadFrom = ReadPreference.Replica });
        var (master, replicas) = await ReplicateAsync(connection, "{a}arrived");
        await RunOnAllAsync(topology, replicas, RedisCommand.Create("CONFIG", "RESETSTAT"));

        await topology.RunAsync(master, RedisCommand.Create("CLIENT", "PAUSE", 60_000, "WRITE"));
        var arrived = connection.WriteAsync("{a}arrived", "old"u8.ToArray()).AsTask();
        var lost = connection.WriteAsync("{a}1", "new"u8.ToArray()).AsTask();
        var increment = connection.ExecuteAsync(RedisCommand.Create("INCR", "{a}count")).AsTask();
        Task[] overlapping =
        [
            connection.WriteAsync("{a}2", "first"u8.ToArray()).AsTask(),
            connection.WriteAsync("{a}2", "old"u8.ToArray()).AsTask(),
            connection.WriteAsync("{a}3", "first"u8.ToArray()).AsTask(),
            connection.ExecuteAsync(RedisCommand.Create("DEL", "{a}3")).AsTask(),
        ];
        await topology.Server(master).KillAsync();
        foreach (var write in overlapping.Append(increment))
        {
            Assert.True((await Assert.ThrowsAsync<RedisUnavailableException>(() => write)).MayHaveBeenApplied);
        }

        var numbers = Enumerable.Range(0, 100).ToList();
        var later = Task.WhenAll(numbers.Select(number => connection.ExecuteAsync(RedisCommand.Create("APPEND", "{a}1", number)).AsTask()));
        if (mode == RedisMode.MasterReplica)
        {
            await Task.WhenAll(
                replicas.Select(replica => Eventually.Is(async () => await GetCallCountAsync(topology, replica, "pttl") == 2)));
            await topology.Administrator.FailOverAsync(replica: null, CancellationToken.None);
        }

        var successor = (await lost).ServedBy;
        Assert.Equal(successor, (await arrived).ServedBy);
        await later;
        Assert.Equal("new" + string.Concat(numbers), (await connection.ReadAsync("{a}1")).Text);
        Assert.Equal(1, await GetCallCountAsync(topology, successor, "set"));
    }

    /// <summary>Sets the specified key and three other keys to "old", then waits until every replica serves the specified key.</summary>
    private static async Task<(RedisEndpoint Master, RedisEndpoint[] Replicas)> ReplicateAsync(IRedisConnection connection, string key)
    {
        await connection.ExecuteAsync(RedisCommand.Create("MSET", "{a}1", "old", "{a}2", "old", "{a}3", "old"));
        var master = (await connection.WriteAsync(key, "old"u8.ToArray())).ServedBy;
        var replicas = new HashSet<RedisEndpoint>();
        await Eventually.Is(async () => await connection.ReadAsync(key) is { Text: "old" } read
            && read.ServedBy != master && replicas.Add(read.ServedBy) && replicas.Count == (connection.Mode == RedisMode.Cluster ? 1 : 2));
        return (master, [.. replicas]);
    }

    private static async Task RunOnAllAsync(FormedTopology topology, RedisEndpoint[] nodes, RedisCommand command) =>
        await Task.WhenAll(nodes.Select(node => topology.RunAsync(node, command)));

    /// <summary>
    /// Returns how many times a node has run a command, parsed from an <c>INFO</c> line such as <c>cmdstat_set:calls=1,usec=7,...</c>.
    /// </summary>
    private static async Task<int> GetCallCountAsync(FormedTopology topology, RedisEndpoint node, string command)
    {
        var stats = InfoReply.Parse((await topology.RunAsync(node, RedisCommand.Create("INFO", "commandstats"))).AsString());
        return int.Parse(stats[$"cmdstat_{command}"].Split('=', ',')[1], CultureInfo.InvariantCulture);
    }
}
