using Microsoft.Extensions.Time.Testing;
using RedisLib;
using RedisTopologies.Testing;
using StackExchange.Redis;
using TestServers;

namespace Testing.Tests;

public sealed class RaftNodeGroupTests
{
    [Fact]
    public async Task A_write_survives_the_loss_of_the_leader()
    {
        await using var group = await RaftNodeGroup.StartAsync();
        await using var client = RedisConnection.Create(group.Options);
        await client.WriteAsync("order", "pen"u8.ToArray());
        var leader = await group.LeaderAsync();
        await leader.KillAsync();
        Assert.NotSame(leader, await group.LeaderAsync());
        Assert.Equal("pen", (await client.ReadAsync("order")).Text);
        await leader.RestartAsync();

        await group.DisposeAsync();
        Assert.All(group.Members, member => Assert.Equal(0, member.LeakedBytes));
    }

    [Fact]
    public async Task Advancing_the_clock_expires_keys_without_changing_the_term()
    {
        var clock = new FakeTimeProvider();
        await using var group = await RaftNodeGroup.StartAsync(
            new() { Clock = clock, Settings = ["raft.election-timeout 20000", "requirepass secret"] });
        await using var client = await ConnectionMultiplexer.ConnectAsync(group.ConnectionString);
        await client.GetDatabase().StringSetAsync("key", "value", TimeSpan.FromDays(1));
        var before = await TermAsync();

        clock.Advance(TimeSpan.FromDays(365));

        Assert.False(await client.GetDatabase().KeyExistsAsync("key"));
        Assert.Equal(before, await TermAsync());

        async Task<string> TermAsync() => (await group.Members[1].AskAsync("RAFT.INFO")).AsString().Split("\r\n")
            .Single(line => line.StartsWith("raft_current_term:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Leadership_transfers_and_elections_work_while_the_clock_is_frozen()
    {
        await using var group = await RaftNodeGroup.StartAsync(new() { Clock = new FakeTimeProvider() });
        await using var client = RedisConnection.Create(group.Options);
        await client.ExecuteAsync(RedisCommand.Create("SET", "key", "value", "PX", "5"));

        await (await group.LeaderAsync()).RestartAsync();
        var hanging = await group.LeaderAsync();
        await hanging.PauseAsync();
        Assert.NotSame(hanging, await group.LeaderAsync());
        hanging.Resume();

        await Eventually.Is(async () => (await (await group.LeaderAsync()).AskAsync("PTTL", "key")).AsInt64() == 5);
    }

    [Fact]
    public Task A_group_without_ports_is_rejected() =>
        Assert.ThrowsAsync<ArgumentException>(() => RaftNodeGroup.StartAsync(new() { HasPort = false }));
}
