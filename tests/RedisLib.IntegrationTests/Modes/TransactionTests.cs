using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes;

public sealed class TransactionTests
{
    private static readonly RedisCommand Count = RedisCommand.Create("INCR", "{cart}:count");

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task A_transaction_returns_a_reply_for_each_command(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();

        var replies = await connection.ExecuteTransactionAsync(
            [RedisCommand.Create("SET", "{cart}:text", "x"), RedisCommand.Create("INCR", "{cart}:text"), Count]);

        Assert.Equal("OK", replies[0].AsString());
        Assert.True(replies[1].IsError);
        Assert.Equal(1, replies[2].AsInt64());
        Assert.Equal("x", (await connection.QueryAsync(RedisCommand.Create("GET", "{cart}:text"))).AsString());
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task No_command_runs_if_one_is_rejected_while_queuing(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();

        var error = await Assert.ThrowsAsync<RedisServerException>(async () =>
            await connection.ExecuteTransactionAsync([Count, RedisCommand.Create("SET", "{cart}:text")]));

        Assert.Contains("wrong number of arguments", error.ServerMessage, StringComparison.Ordinal);
        Assert.True((await connection.QueryAsync(RedisCommand.Create("GET", "{cart}:count"))).IsNull);
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task A_repeatable_transaction_runs_on_the_new_master_after_a_failover(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        await connection.ExecuteTransactionAsync([Count]);
        await topology.KillMasterAsync("{cart}");

        var replies = await connection.ExecuteTransactionAsync([Count], isRepeatable: true);

        Assert.InRange(replies[0].AsInt64(), 1, 2);
    }

    [Fact]
    public async Task A_transaction_is_redirected_while_its_slot_is_migrating()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.Cluster, TestTimeouts.WithLongTimeouts);
        var (_, target) = await ((ClusterServers)topology.Servers).OpenSlotAsync(HashSlot.Of("cart"));

        var replies = await topology.Connection.ExecuteTransactionAsync([Count, Count]);

        Assert.Equal(2, replies[1].AsInt64());
        Assert.Equal(
            1, (await topology.RunAsync(target, RedisCommand.Create("CLUSTER", "COUNTKEYSINSLOT", HashSlot.Of("cart")))).AsInt64());
    }

    [Fact]
    public async Task A_cross_slot_transaction_is_rejected_before_it_is_sent()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.Cluster, TestTimeouts.WithLongTimeouts);

        await Assert.ThrowsAsync<ArgumentException>(async () =>
            await topology.Connection.ExecuteTransactionAsync([Count, RedisCommand.Create("INCR", "elsewhere")]));
    }
}
