using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests commands that wait for the Raft group, such as WAIT.</summary>
public sealed class GroupWaitTests
{
    [Fact]
    public async Task WAIT_returns_the_number_of_followers_that_have_persisted_the_last_write()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(leader.Endpoint.Port);

        for (var i = 0; i < 20; i++)
        {
            Assert.Equal("OK", client.Execute("SET a 1").AsString());
            Assert.InRange(client.Execute("WAIT 1 0").AsInt64(), 1, 2);
        }

        Assert.Equal(2, client.Execute("WAIT 2 0").AsInt64());
        Assert.Equal(
            ["OK", "2"],
            client.ExecuteAll([.. new[] { "SET a 2", "WAIT 2 0" }.Select(Commands.CommandRunner.Words)]).Select(reply => $"{reply}"));
    }

    [Fact]
    public async Task WAIT_blocks_until_enough_followers_catch_up_or_it_times_out()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var paused = group.Servers.First(server => server != leader);
        using var client = new TestConnection(leader.Endpoint.Port);
        using var waiting = new TestConnection(leader.Endpoint.Port);
        paused.Pause();

        Assert.Equal("OK", client.Execute("SET a 1").AsString());
        Assert.Equal(1, client.Execute("WAIT 2 50").AsInt64());
        Assert.Equal("OK", waiting.Execute("SET a 2").AsString());
        waiting.Send(Commands.CommandRunner.Words("WAIT 2 0"));
        Assert.Equal(1, client.Execute("WAIT 3 50").AsInt64());
        paused.Resume();

        Assert.Equal(2, waiting.Receive().AsInt64());
    }

    [Fact]
    public async Task WAIT_works_only_on_the_leader()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        using var atFollower = new TestConnection(follower.Endpoint.Port);
        using var waiting = new TestConnection(leader.Endpoint.Port);

        Assert.StartsWith(
            "ERR WAIT cannot be used with replica instances", atFollower.Execute("WAIT 1 0").AsString(), StringComparison.Ordinal);
        waiting.Send(Commands.CommandRunner.Words("WAIT 3 0"));
        Assert.Equal("OK", (await RaftGroupServers.SendAsync(leader, "RAFT.TRANSFER_LEADER")).AsString());

        Assert.StartsWith("UNBLOCKED", waiting.Receive().AsString(), StringComparison.Ordinal);
    }

    /// <summary>
    /// Verifies that an earlier reply to a blocked client isn't treated as part of a later reply that is waiting for a commit.
    /// </summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_client_that_waited_for_a_snapshot_gets_TIMEOUT_when_the_quorum_is_lost()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", client.Execute("SET a 1").AsString());
        Assert.Equal("OK", client.Execute("RAFT.SNAPSHOT").AsString());
        Assert.Equal("OK", client.Execute("RAFT.SNAPSHOT").AsString());
        var others = group.Servers.Where(server => server != leader).ToArray();
        Array.ForEach(others, other => other.Pause());

        Assert.StartsWith("TIMEOUT", client.Execute("SET a 2").AsString(), StringComparison.Ordinal);

        Array.ForEach(others, other => other.Resume());
        Assert.True(leader.IsRunning, leader.Errors);
        await group.LeaderAsync();
    }
}
