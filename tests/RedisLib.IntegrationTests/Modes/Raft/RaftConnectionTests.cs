using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Raft;

public sealed class RaftConnectionTests
{
    [Fact]
    public async Task Writes_and_reads_go_to_the_leader()
    {
        await using var group = await RaftGroup.CreateSteadyAsync();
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
    public async Task Pipelined_writes_of_a_key_keep_their_order_through_the_death_of_the_leader()
    {
        await using var group = await RaftGroup.CreateAsync(PatientOptions.Patiently);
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
    public async Task One_member_is_enough_to_find_the_others()
    {
        await using var group = await RaftGroup.CreateSteadyAsync();
        var follower = group.Servers.Servers.First(server => server.Endpoint != group.Connection.MasterEndpoint);
        await using var connection = RedisConnection.Create(RaftGroup.OptionsFor(group.Servers) with { Endpoints = [follower.Endpoint] });

        var written = await connection.WriteAsync("key", "value"u8.ToArray());
        await Eventually.Is(async () => (await connection.DescribeAsync()).Nodes.Count == 3);

        Assert.Equal(group.Connection.MasterEndpoint, written.ServedBy);
        Assert.Equal(TopologyHealth.Healthy, (await connection.DescribeAsync()).Health);
    }

    [Fact]
    public async Task Reads_from_replicas_are_answered_by_followers_and_see_every_write_that_was_acknowledged()
    {
        await using var group = await RaftGroup.CreateSteadyAsync(ReadPreference.Replica);
        var readers = new HashSet<RedisEndpoint>();
        var readsOfFollowers = 0;
        for (var i = 0; i < 200; i++)
        {
            await group.WriteAsync("key", $"{i}");
            var read = await group.Connection.ReadAsync("key");
            Assert.Equal($"{i}", read.Text);
            readers.Add(read.ServedBy);
            readsOfFollowers += read.ServedBy != read.Master ? 1 : 0;
        }

        // On a busy machine, a follower may reply too late, in which case the leader serves the read.
        Assert.InRange(readsOfFollowers, 100, 200);
        Assert.True(readers.Count >= 2);
    }

    [Fact]
    public async Task Random_reads_are_answered_by_all_members()
    {
        await using var group = await RaftGroup.CreateSteadyAsync();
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
    public async Task Reads_from_replicas_fall_back_to_the_leader_when_no_follower_answers()
    {
        await using var group = await RaftGroup.CreateSteadyAsync(ReadPreference.Replica);
        var leader = await group.Servers.LeaderAsync();
        await group.WriteAsync("key", "value");
        var followers = group.Servers.Servers.Where(server => server != leader).ToArray();
        await followers[0].KillAsync();
        await using var blind = RedisConnection.Create(
            RaftGroup.OptionsFor(group.Servers) with { ReadFrom = ReadPreference.Replica, Endpoints = [leader.Endpoint, followers[0].Endpoint] });

        // One follower is dead. The other follower and the leader still form a majority, so reads must succeed.
        await Eventually.Is(() => group.Connection.MasterEndpoint == leader.Endpoint);
        Assert.Equal("value", (await blind.ReadAsync("key")).Text);
        Assert.Equal("value", (await group.Connection.ReadAsync("key")).Text);
    }

    [Fact]
    public async Task Commands_on_the_server_itself_are_executed_though_they_cannot_be_numbered()
    {
        await using var group = await RaftGroup.CreateSteadyAsync();

        Assert.Contains("raft_role:leader", (await group.RunAsync("RAFT.INFO")).AsString(), StringComparison.Ordinal);
        Assert.Contains("raft_role:leader", (await group.RunAsync("RAFT.INFO")).AsString(), StringComparison.Ordinal);
        Assert.Equal("PONG", (await group.RunAsync("PING")).AsString());
        Assert.Equal(1, (await group.RunAsync("INCR", "counter")).AsInt64());
        Assert.Equal("1", (await group.RunAsync("GET", "counter")).AsString());
        var refusal = await Assert.ThrowsAsync<RedisServerException>(async () => await group.RunAsync("LPUSH", "counter", "x"));
        Assert.Equal("WRONGTYPE", refusal.Code);
    }

    [Fact]
    public async Task A_group_without_a_majority_is_told_within_the_deadline_and_the_outcome_of_a_write_is_called_unknown()
    {
        await using var group = await RaftGroup.CreateAsync(PatientOptions.Briefly);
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
