using StackExchange.Redis;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that StackExchange.Redis works with a Raft group, which it treats as a master with replicas.</summary>
public sealed class StackExchangeRedisTests(GroupClient client) : IClassFixture<GroupClient>
{
    private static readonly CommandFlags[] Preferences =
    [
        CommandFlags.PreferMaster, CommandFlags.DemandMaster, CommandFlags.PreferReplica, CommandFlags.DemandReplica,
        CommandFlags.DemandReplica | CommandFlags.NoRedirect,
    ];

    private readonly IDatabase _database = client.Database;

    [Fact]
    public void A_group_appears_as_one_master_with_replicas()
    {
        var servers = client.Connection.GetServers();

        Assert.All(servers, server => Assert.Equal(ServerType.Standalone, server.ServerType));
        Assert.Equal([false, true, true], servers.Select(server => server.IsReplica).Order());
    }

    [Fact]
    public async Task Reads_see_the_last_write_with_any_read_preference()
    {
        for (var i = 0; i < 50; i++)
        {
            await _database.StringSetAsync("key", i);
            foreach (var preference in Preferences)
            {
                Assert.Equal(i, await _database.StringGetAsync("key", preference));
            }
        }
    }

    [Fact]
    public async Task Multi_key_commands_work_across_slots()
    {
        RedisKey[] keys = ["a", "b", "c"];

        Assert.True(await _database.StringSetAsync([.. keys.Select((key, number) => KeyValuePair.Create(key, (RedisValue)number))]));

        foreach (var preference in Preferences)
        {
            Assert.Equal([0, 1, 2], (await _database.StringGetAsync(keys, preference)).Select(value => (int)value));
        }

        Assert.Equal(3, await _database.KeyDeleteAsync(keys));
    }

    [Fact]
    public async Task A_transaction_can_use_keys_in_different_slots()
    {
        await _database.StringSetAsync("condition", "met");
        var transaction = _database.CreateTransaction();
        transaction.AddCondition(Condition.StringEqual("condition", "met"));
        var counted = transaction.StringIncrementAsync("counter");
        var pushed = transaction.ListRightPushAsync("list", "element");

        Assert.True(await transaction.ExecuteAsync());

        Assert.Equal((1, 1), (await counted, await pushed));
        Assert.Equal("element", await _database.ListGetByIndexAsync("list", 0, CommandFlags.DemandReplica));
    }

    [Fact]
    public async Task The_client_discovers_the_new_leader_and_keeps_its_subscriptions()
    {
        var subscription = await client.Connection.GetSubscriber().SubscribeAsync(RedisChannel.Literal("news"));
        var notified = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        client.Connection.ConfigurationChangedBroadcast += (_, _) => notified.TrySetResult();
        var former = client.Master;

        Assert.Equal("OK", $"{await former.ExecuteAsync("RAFT.TRANSFER_LEADER")}");

        await notified.Task.WaitAsync(Eventually.DefaultDeadline);
        await Eventually.Is(() => _database.StringSetAsync("key", "after"));
        await Eventually.Is(() => !client.Master.EndPoint.Equals(former.EndPoint));
        foreach (var preference in Preferences)
        {
            Assert.Equal("after", await _database.StringGetAsync("key", preference));
        }

        await _database.PublishAsync(RedisChannel.Literal("news"), "of today");
        Assert.Equal("of today", (await subscription.ReadAsync().AsTask().WaitAsync(Eventually.DefaultDeadline)).Message);
    }
}
