using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests commands that wait for the Raft group, such as WAIT.</summary>
public sealed class GroupWaitTests
{
    [Fact]
    public async Task Wait_answers_at_once_how_many_others_have_the_last_write_on_disk()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(leader.Endpoint.Port);

        for (var i = 0; i < 20; i++)
        {
            Assert.Equal("OK", client.Ask("SET a 1").AsString());
            Assert.InRange(client.Ask("WAIT 1 0").AsInt64(), 1, 2);
        }

        Assert.Equal(2, client.Ask("WAIT 2 0").AsInt64());
        Assert.Equal(["OK", "2"], client.AskAll([.. new[] { "SET a 2", "WAIT 2 0" }.Select(Commands.CommandRunner.Words)]).Select(reply => $"{reply}"));
    }

    [Fact]
    public async Task Wait_waits_for_more_members_until_its_time_is_over()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var away = group.Servers.First(server => server != leader);
        using var client = new TestConnection(leader.Endpoint.Port);
        using var patient = new TestConnection(leader.Endpoint.Port);
        away.Pause();

        Assert.Equal("OK", client.Ask("SET a 1").AsString());
        Assert.Equal(1, client.Ask("WAIT 2 50").AsInt64());
        Assert.Equal("OK", patient.Ask("SET a 2").AsString());
        patient.Send(Commands.CommandRunner.Words("WAIT 2 0"));
        Assert.Equal(1, client.Ask("WAIT 3 50").AsInt64());
        away.Resume();

        Assert.Equal(2, patient.Receive().AsInt64());
    }

    [Fact]
    public async Task Wait_is_for_the_leader()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        using var asking = new TestConnection(follower.Endpoint.Port);
        using var waiting = new TestConnection(leader.Endpoint.Port);

        Assert.StartsWith("ERR WAIT cannot be used with replica instances", asking.Ask("WAIT 1 0").AsString(), StringComparison.Ordinal);
        waiting.Send(Commands.CommandRunner.Words("WAIT 3 0"));
        Assert.Equal("OK", (await RaftGroupServers.AskAsync(leader, "RAFT.TRANSFER_LEADER")).AsString());

        Assert.StartsWith("UNBLOCKED", waiting.Receive().AsString(), StringComparison.Ordinal);
    }

    /// <summary>
    /// Verifies that an earlier reply to a blocked client isn't treated as part of a later reply that is waiting for a commit.
    /// </summary>
    [Fact]
    public async Task Who_has_waited_for_a_snapshot_is_told_of_a_lost_majority_as_everybody_is()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", client.Ask("SET a 1").AsString());
        Assert.Equal("OK", client.Ask("RAFT.SNAPSHOT").AsString());
        Assert.Equal("OK", client.Ask("RAFT.SNAPSHOT").AsString());
        var others = group.Servers.Where(server => server != leader).ToArray();
        Array.ForEach(others, other => other.Pause());

        Assert.StartsWith("TIMEOUT", client.Ask("SET a 2").AsString(), StringComparison.Ordinal);

        Array.ForEach(others, other => other.Resume());
        Assert.True(leader.IsRunning, leader.Errors);
        await group.LeaderAsync();
    }
}
