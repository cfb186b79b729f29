using RaftNode.Raft.Host.Entries;
using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>
/// Tests restarting a node from an older copy of its disk while the leader still remembers what the node had acknowledged.
/// </summary>
public sealed class RestoredDiskScripts
{
    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public void Uncommitted_entries_in_the_copy_are_dropped(int uncommitted)
    {
        using var script = new ScriptedLife(founders: 3);
        var node = script.Leader;
        script.CutOff(node);
        script.Begin(node, ["SET", "ghost", "1"], _ => { });
        for (var i = 1; i < uncommitted; i++)
        {
            script.Run(milliseconds: 1);
            node.Group!.Node!.Lead!.Propose(EntryWriter.Empty(time: 0));
        }

        script.Run(milliseconds: 50);
        var copy = node.Disk.Copy();
        script.Life.RunUntil(() => script.Life.Leader is { } leader && leader != node, "another leader");
        script.Life.Network.Heal();
        script.Ask(script.Leader, "SET", "real", "1");
        script.Settle();

        node.Restore(copy);
        node.StartAgain();
        script.Settle();

        Assert.Equal("[_ $1]", ReadAt(script, node, "MGET", "ghost", "real"));
    }

    [Fact]
    public void A_node_that_lacks_acknowledged_entries_catches_up_in_an_idle_group()
    {
        using var script = new ScriptedLife(founders: 3);
        var node = script.Followers.First();
        var copy = node.Disk.Copy();
        script.Ask(script.Leader, "SET", "real", "1");
        script.Settle();

        node.Restore(copy);
        node.StartAgain();
        script.Settle();

        Assert.Equal("$1", ReadAt(script, node, "GET", "real"));
    }

    [Fact]
    public void A_node_that_has_noticed_the_loss_does_not_elect_a_follower_that_lacks_the_same_write()
    {
        using var script = new ScriptedLife(founders: 3);
        var (leader, restored, lagging) = (script.Leader, script.Followers.First(), script.Followers.Last());
        script.Settle();
        var copy = restored.Disk.Copy();
        script.Life.Network.Cut(leader.Id, lagging.Id);
        Assert.Equal("+OK", script.Ask(leader, "SET", "real", "1"));

        restored.Restore(copy);
        script.Life.Network.CutOneWay(restored.Id, leader.Id);
        restored.StartAgain();
        script.Life.RunUntil(() => restored.Core!.IsRepairing, "the node to detect the data loss");
        leader.Crash(losesPower: false);
        script.Run(milliseconds: 3000);
        Assert.Null(script.Life.Leader);

        script.Life.Network.Heal();
        leader.StartAgain();
        script.Settle();
        Assert.Equal("$1", script.Ask(script.Leader, "GET", "real"));
    }

    private static string ReadAt(ScriptedLife script, SimulatedNode node, params string[] request)
    {
        var ask = script.Connect(node);
        ask(["RAFT.READS", "FOLLOWER"]);
        return ask(request);
    }
}
