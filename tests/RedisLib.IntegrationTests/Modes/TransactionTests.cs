using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes;

public sealed class TransactionTests
{
    private static readonly RedisCommand Count = RedisCommand.Create("INCR", "{cart}:count");

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    public async Task Commands_run_as_one_and_each_has_its_reply(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectPatiently();

        var replies = await connection.ExecuteTransactionAsync([RedisCommand.Create("SET", "{cart}:text", "x"), RedisCommand.Create("INCR", "{cart}:text"), Count]);

        Assert.Equal("OK", replies[0].AsString());
        Assert.True(replies[1].IsError);
        Assert.Equal(1, replies[2].AsInt64());
        Assert.Equal("x", (await connection.QueryAsync(RedisCommand.Create("GET", "{cart}:text"))).AsString());
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    public async Task None_runs_when_one_is_refused(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectPatiently();

        var refusal = await Assert.ThrowsAsync<RedisServerException>(async () => await connection.ExecuteTransactionAsync([Count, RedisCommand.Create("SET", "{cart}:text")]));

        Assert.Contains("wrong number of arguments", refusal.ServerMessage, StringComparison.Ordinal);
        Assert.True((await connection.QueryAsync(RedisCommand.Create("GET", "{cart}:count"))).IsNull);
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    public async Task One_that_may_be_repeated_follows_to_the_new_master_when_the_old_one_is_killed(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectPatiently();
        await connection.ExecuteTransactionAsync([Count]);
        await topology.LoseMasterAsync("{cart}");

        var replies = await connection.ExecuteTransactionAsync([Count], isRepeatable: true);

        Assert.InRange(replies[0].AsInt64(), 1, 2);
    }

    [Fact]
    public async Task They_follow_a_slot_that_is_being_moved()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.Cluster, PatientOptions.Patiently);
        var (_, target) = await ((ClusterServers)topology.Servers).OpenSlotAsync(HashSlot.Of("cart"));

        var replies = await topology.Connection.ExecuteTransactionAsync([Count, Count]);

        Assert.Equal(2, replies[1].AsInt64());
        Assert.Equal(1, (await topology.RunAsync(target, RedisCommand.Create("CLUSTER", "COUNTKEYSINSLOT", HashSlot.Of("cart")))).AsInt64());
    }

    [Fact]
    public async Task Keys_of_several_slots_are_refused_before_anything_is_sent()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.Cluster, PatientOptions.Patiently);

        await Assert.ThrowsAsync<ArgumentException>(async () => await topology.Connection.ExecuteTransactionAsync([Count, RedisCommand.Create("INCR", "elsewhere")]));
    }
}
