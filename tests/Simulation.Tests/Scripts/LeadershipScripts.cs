namespace Simulation.Tests.Scripts;

/// <summary>Tests what happens to applied writes and pending requests when a node loses leadership.</summary>
public sealed class LeadershipScripts
{
    [Fact]
    public void A_deposed_leader_does_not_propose_reloaded_data_when_it_is_reelected()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var old = script.Leader;
        script.Execute(old, "RPUSH", "list", "a");
        script.Execute(old, "RAFT.SNAPSHOT");
        script.Execute(old, "RPUSH", "list", "b");
        script.Isolate(old);
        script.Send(old, ["RPUSH", "list", "lost"], _ => { });
        script.Simulator.RunUntil(() => script.Simulator.Leader is { } leader && leader != old, "another leader");
        script.Execute(script.Leader, "RPUSH", "list", "c");
        script.Simulator.Network.Heal();
        script.WaitForCatchUp();

        Assert.Equal("+OK", script.Execute(script.Leader, "RAFT.TRANSFER_LEADER", $"{old.Id}"));
        script.Simulator.RunUntil(() => script.Simulator.Leader == old, "the old leader to be reelected");

        Assert.Equal("[$a $b $c]", script.Execute(old, "LRANGE", "list", "0", "-1"));
        script.WaitForCatchUp();
    }

    /// <summary>
    /// Installing a snapshot replaces all data without reporting which keys changed, so every watched key must be treated as modified.
    /// </summary>
    [Fact]
    public void Installing_a_snapshot_on_a_follower_aborts_transactions_with_watched_keys()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var follower = script.Followers.First();
        var client = script.Connect(follower);
        Assert.Equal("+OK", client(["WATCH", "lock"]));
        script.Isolate(follower);
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal("+OK", script.Execute(script.Leader, "SET", "lock", "theirs"));
            Assert.Equal("+OK", script.Execute(script.Leader, "RAFT.SNAPSHOT"));
        }

        script.Simulator.Network.Heal();
        script.WaitForCatchUp();
        Assert.NotEqual(0, follower.Core!.LogStart.Index);
        Assert.Equal("+OK", script.Execute(script.Leader, "RAFT.TRANSFER_LEADER", $"{follower.Id}"));
        script.Simulator.RunUntil(() => script.Simulator.Leader == follower, "the follower to become leader");

        Assert.Equal("+OK", client(["MULTI"]));
        Assert.Equal("+QUEUED", client(["SET", "lock", "mine"]));
        Assert.Equal("_", client(["EXEC"]));
    }

    /// <summary>
    /// When the old leader resumes, it learns at the same time that it was deposed and that the new leader has committed entries.
    /// </summary>
    [Fact]
    public void B16_a_client_blocked_on_a_paused_leader_is_unblocked_without_consuming_newer_data()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var old = script.Leader;
        string? popped = null;
        script.Send(old, ["BLPOP", "queue", "0"], reply => popped = reply);
        script.Run(milliseconds: 50);
        old.Pause();
        script.Simulator.RunUntil(() => script.Simulator.Leader is { } leader && leader != old, "another leader");
        script.Execute(script.Leader, "RPUSH", "queue", "a");
        old.Resume();
        script.Simulator.RunUntil(() => popped is not null, "a reply to the blocked client");

        Assert.StartsWith("-UNBLOCKED", popped, StringComparison.Ordinal);
        Assert.Equal("[$a]", script.Execute(script.Leader, "LRANGE", "queue", "0", "-1"));
        script.WaitForCatchUp();
    }

    [Fact]
    public void J8_EXEC_fails_after_a_leader_change_and_the_connection_stays_usable()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var old = script.Leader;
        var send = script.Connect(old);
        Assert.Equal("+OK", send(["MULTI"]));
        Assert.Equal("+QUEUED", send(["SET", "a", "1"]));
        script.Execute(old, "RAFT.TRANSFER_LEADER");
        script.Simulator.RunUntil(() => script.Simulator.Leader is { } leader && leader != old, "another leader");

        Assert.StartsWith("-EXECABORT", send(["EXEC"]), StringComparison.Ordinal);
        Assert.Equal("+OK", send(["MULTI"]));
        Assert.Equal("+OK", send(["DISCARD"]));
        Assert.Equal("+PONG", send(["PING"]));
        Assert.Equal("_", script.Execute(script.Leader, "GET", "a"));
        script.WaitForCatchUp();
    }

    [Fact]
    public void A_key_that_expires_during_a_leadership_transfer_is_gone_after_the_transfer_times_out()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var leader = script.Leader;
        var target = script.Followers.First();
        script.Execute(leader, "SET", "key", "value", "PX", "100");
        target.Pause();
        string? transferred = null;
        script.Execute(leader, "SET", "other", "value");

        script.Send(leader, ["RAFT.TRANSFER_LEADER", $"{target.Id}"], reply => transferred = reply);
        script.Simulator.RunUntil(() => transferred is not null, "the end of the transfer");

        Assert.Equal("-ERR transfer timed out", transferred);
        Assert.Equal(leader, script.Leader);
        Assert.Equal("_", script.Execute(leader, "GET", "key"));
        target.Resume();
        script.WaitForCatchUp();
    }
}
