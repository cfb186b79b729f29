namespace Simulation.Tests.Scripts;

/// <summary>Tests what happens to applied writes and pending requests when a node loses leadership.</summary>
public sealed class LeadScripts
{
    [Fact]
    public void What_a_deposed_leader_loads_anew_is_not_proposed_when_it_leads_again()
    {
        using var script = new ScriptedLife(founders: 3);
        var old = script.Leader;
        script.Ask(old, "RPUSH", "list", "a");
        script.Ask(old, "RAFT.SNAPSHOT");
        script.Ask(old, "RPUSH", "list", "b");
        script.CutOff(old);
        script.Begin(old, ["RPUSH", "list", "lost"], _ => { });
        script.Life.RunUntil(() => script.Life.Leader is { } leader && leader != old, "another leader");
        script.Ask(script.Leader, "RPUSH", "list", "c");
        script.Life.Network.Heal();
        script.Settle();

        Assert.Equal("+OK", script.Ask(script.Leader, "RAFT.TRANSFER_LEADER", $"{old.Id}"));
        script.Life.RunUntil(() => script.Life.Leader == old, "the old leader to be reelected");

        Assert.Equal("[$a $b $c]", script.Ask(old, "LRANGE", "list", "0", "-1"));
        script.Settle();
    }

    /// <summary>
    /// Installing a snapshot replaces all data without reporting which keys changed, so every watched key must be treated as modified.
    /// </summary>
    [Fact]
    public void What_a_client_watched_at_a_follower_may_have_changed_once_that_was_sent_a_snapshot()
    {
        using var script = new ScriptedLife(founders: 3);
        var follower = script.Followers.First();
        var client = script.Connect(follower);
        Assert.Equal("+OK", client(["WATCH", "lock"]));
        script.CutOff(follower);
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal("+OK", script.Ask(script.Leader, "SET", "lock", "theirs"));
            Assert.Equal("+OK", script.Ask(script.Leader, "RAFT.SNAPSHOT"));
        }

        script.Life.Network.Heal();
        script.Settle();
        Assert.NotEqual(0, follower.Core!.LogStart.Index);
        Assert.Equal("+OK", script.Ask(script.Leader, "RAFT.TRANSFER_LEADER", $"{follower.Id}"));
        script.Life.RunUntil(() => script.Life.Leader == follower, "the follower to become leader");

        Assert.Equal("+OK", client(["MULTI"]));
        Assert.Equal("+QUEUED", client(["SET", "lock", "mine"]));
        Assert.Equal("_", client(["EXEC"]));
    }

    /// <summary>
    /// When the old leader resumes, it learns at the same time that it was deposed and that the new leader has committed entries.
    /// </summary>
    [Fact]
    public void B16_who_waits_on_a_leader_that_was_paused_gets_nothing_of_what_others_have_decided()
    {
        using var script = new ScriptedLife(founders: 3);
        var old = script.Leader;
        string? popped = null;
        script.Begin(old, ["BLPOP", "queue", "0"], reply => popped = reply);
        script.Run(milliseconds: 50);
        old.Pause();
        script.Life.RunUntil(() => script.Life.Leader is { } leader && leader != old, "another leader");
        script.Ask(script.Leader, "RPUSH", "queue", "a");
        old.Resume();
        script.Life.RunUntil(() => popped is not null, "a reply to the blocked client");

        Assert.StartsWith("-UNBLOCKED", popped, StringComparison.Ordinal);
        Assert.Equal("[$a]", script.Ask(script.Leader, "LRANGE", "queue", "0", "-1"));
        script.Settle();
    }

    [Fact]
    public void J8_a_transaction_that_loses_its_leader_fails_at_its_end_and_leaves_the_connection_as_it_was()
    {
        using var script = new ScriptedLife(founders: 3);
        var old = script.Leader;
        var ask = script.Connect(old);
        Assert.Equal("+OK", ask(["MULTI"]));
        Assert.Equal("+QUEUED", ask(["SET", "a", "1"]));
        script.Ask(old, "RAFT.TRANSFER_LEADER");
        script.Life.RunUntil(() => script.Life.Leader is { } leader && leader != old, "another leader");

        Assert.StartsWith("-EXECABORT", ask(["EXEC"]), StringComparison.Ordinal);
        Assert.Equal("+OK", ask(["MULTI"]));
        Assert.Equal("+OK", ask(["DISCARD"]));
        Assert.Equal("+PONG", ask(["PING"]));
        Assert.Equal("_", script.Ask(script.Leader, "GET", "a"));
        script.Settle();
    }

    [Fact]
    public void A_key_that_ends_while_the_lead_is_handed_over_ends_once_it_is_known_who_leads()
    {
        using var script = new ScriptedLife(founders: 3);
        var leader = script.Leader;
        var target = script.Followers.First();
        script.Ask(leader, "SET", "key", "value", "PX", "100");
        target.Pause();
        string? transferred = null;
        script.Ask(leader, "SET", "other", "value");

        script.Begin(leader, ["RAFT.TRANSFER_LEADER", $"{target.Id}"], reply => transferred = reply);
        script.Life.RunUntil(() => transferred is not null, "the end of the transfer");

        Assert.Equal("-ERR transfer timed out", transferred);
        Assert.Equal(leader, script.Leader);
        Assert.Equal("_", script.Ask(leader, "GET", "key"));
        target.Resume();
        script.Settle();
    }
}
