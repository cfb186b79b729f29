using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Raft;

public sealed class RaftConnectionTests
{
    [Fact]
    public async Task Writes_and_reads_go_to_the_leader()
    {
        await using var group = await RaftGroup.CreateStableAsync();
        var leader = await group.Servers.LeaderAsync();

        var written = await group.WriteAsync("key", "value");
        var read = await group.Connection.ReadAsync("key");

        Assert.Equal(leader.Endpoint, written.ServedBy);
        Assert.Equal((leader.Endpoint, "value"), (read.ServedBy, read.Text));
        Assert.Equal(leader.Endpoint, group.Connection.MasterEndpoint);
        Assert.NotEqual(leader.Endpoint, read.Replica);
        Assert.Null((await group.Connection.ReadAsync("none")).Value);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Pipelined_writes_to_a_key_keep_their_order_when_the_leader_dies()
    {
        await using var group = await RaftGroup.CreateAsync(TestTimeouts.WithLongTimeouts);
        await group.WriteAsync("key", "");
        var leader = await group.Servers.LeaderAsync();
        var numbers = Enumerable.Range(0, 400).ToList();

        leader.Pause();
        var inFlight = Task.WhenAll(numbers[..200].Select(AppendAsync));
        await leader.KillAsync();
        await Task.WhenAll(numbers[200..].Select(AppendAsync).Append(inFlight));

        Assert.Equal(string.Concat(numbers), (await group.Connection.ReadAsync("key")).Text);

        async Task AppendAsync(int number) => await group.Connection.ExecuteAsync(RedisCommand.Create("APPEND", "key", number));
    }

    [Fact]
    public async Task One_endpoint_is_enough_to_discover_the_other_nodes()
    {
        await using var group = await RaftGroup.CreateStableAsync();
        var follower = group.Servers.Servers.First(server => server.Endpoint != group.Connection.MasterEndpoint);
        await using var connection = RedisConnection.Create(RaftGroup.OptionsFor(group.Servers) with { Endpoints = [follower.Endpoint] });

        var written = await connection.WriteAsync("key", "value"u8.ToArray());
        await Eventually.Is(async () => (await connection.DescribeAsync()).Nodes.Count == 3);

        Assert.Equal(group.Connection.MasterEndpoint, written.ServedBy);
        Assert.Equal(TopologyHealth.Healthy, (await connection.DescribeAsync()).Health);
    }

    [Fact]
    public async Task Replica_reads_are_served_by_followers_and_see_every_acknowledged_write()
    {
        await using var group = await RaftGroup.CreateStableAsync(ReadPreference.Replica);
        var readers = new HashSet<RedisEndpoint>();
        var followerReads = 0;
        for (var i = 0; i < 200; i++)
        {
            await group.WriteAsync("key", $"{i}");
            var read = await group.Connection.ReadAsync("key");
            Assert.Equal($"{i}", read.Text);
            readers.Add(read.ServedBy);
            followerReads += read.ServedBy != read.Master ? 1 : 0;
        }

        // On a busy machine, a follower may reply too late, in which case the leader serves the read.
        Assert.InRange(followerReads, 100, 200);
        Assert.True(readers.Count >= 2);
    }

    [Fact]
    public async Task Random_reads_are_served_by_all_nodes()
    {
        await using var group = await RaftGroup.CreateStableAsync();
        await group.WriteAsync("key", "value");
        var readers = new HashSet<RedisEndpoint>();

        await Eventually.Is(async () =>
        {
            var read = await group.Connection.ReadRandomAsync("key");
            Assert.Equal("value", read.Text);
            readers.Add(read.ServedBy);
            return readers.Count == 3;
        });
    }

    [Fact]
    public async Task Replica_reads_succeed_while_a_follower_is_dead()
    {
        await using var group = await RaftGroup.CreateStableAsync(ReadPreference.Replica);
        var leader = await group.Servers.LeaderAsync();
        await group.WriteAsync("key", "value");
        var followers = group.Servers.Servers.Where(server => server != leader).ToArray();
        await followers[0].KillAsync();
        await using var blind = RedisConnection.Create(
            RaftGroup.OptionsFor(
                group.Servers) with { ReadFrom = ReadPreference.Replica, Endpoints = [leader.Endpoint, followers[0].Endpoint] });

        // One follower is dead. The other follower and the leader still form a majority, so reads must succeed.
        await Eventually.Is(() => group.Connection.MasterEndpoint == leader.Endpoint);
        Assert.Equal("value", (await blind.ReadAsync("key")).Text);
        Assert.Equal("value", (await group.Connection.ReadAsync("key")).Text);
    }

    [Fact]
    public async Task Server_commands_run_even_though_they_cannot_be_deduplicated()
    {
        await using var group = await RaftGroup.CreateStableAsync();

        Assert.Contains("raft_role:leader", (await group.RunAsync("RAFT.INFO")).AsString(), StringComparison.Ordinal);
        Assert.Contains("raft_role:leader", (await group.RunAsync("RAFT.INFO")).AsString(), StringComparison.Ordinal);
        Assert.Equal("PONG", (await group.RunAsync("PING")).AsString());
        Assert.Equal(1, (await group.RunAsync("INCR", "counter")).AsInt64());
        Assert.Equal("1", (await group.RunAsync("GET", "counter")).AsString());
        var error = await Assert.ThrowsAsync<RedisServerException>(async () => await group.RunAsync("LPUSH", "counter", "x"));
        Assert.Equal("WRONGTYPE", error.Code);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Calls_time_out_without_a_quorum_and_a_write_reports_an_unknown_outcome()
    {
        await using var group = await RaftGroup.CreateAsync(TestTimeouts.WithShortTimeout);
        var leader = await group.Servers.LeaderAsync();
        await group.WriteAsync("key", "value");
        foreach (var server in group.Servers.Servers.Where(server => server != leader))
        {
            server.Pause();
        }

        var write = await Assert.ThrowsAsync<RedisUnavailableException>(async () => await group.WriteAsync("key", "other"));
        var read = await Assert.ThrowsAsync<RedisUnavailableException>(async () => await group.Connection.ReadAsync("key"));

        Assert.True(write.MayHaveBeenApplied);
        Assert.False(read.MayHaveBeenApplied);
        await Eventually.Is(async () => (await group.Connection.DescribeAsync()).Health == TopologyHealth.Unhealthy);
        await Assert.ThrowsAsync<RedisUnavailableException>(async () => await group.WriteAsync("key", "third"));
    }
}
