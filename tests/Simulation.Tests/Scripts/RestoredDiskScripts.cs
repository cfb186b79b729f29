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
        using var script = new ScriptedSimulation(nodeCount: 3);
        var node = script.Leader;
        script.Isolate(node);
        script.Send(node, ["SET", "ghost", "1"], _ => { });
        for (var i = 1; i < uncommitted; i++)
        {
            script.Run(milliseconds: 1);
            node.Group!.Node!.Leadership!.Propose(EntryWriter.CreateNoOp(time: 0));
        }

        script.Run(milliseconds: 50);
        var copy = node.Disk.Copy();
        script.Simulator.RunUntil(() => script.Simulator.Leader is { } leader && leader != node, "another leader");
        script.Simulator.Network.Heal();
        script.Execute(script.Leader, "SET", "real", "1");
        script.WaitForCatchUp();

        node.Restore(copy);
        node.Restart();
        script.WaitForCatchUp();

        Assert.Equal("[_ $1]", ReadAt(script, node, "MGET", "ghost", "real"));
    }

    [Fact]
    public void A_node_that_lacks_acknowledged_entries_catches_up_in_an_idle_group()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var node = script.Followers.First();
        var copy = node.Disk.Copy();
        script.Execute(script.Leader, "SET", "real", "1");
        script.WaitForCatchUp();

        node.Restore(copy);
        node.Restart();
        script.WaitForCatchUp();

        Assert.Equal("$1", ReadAt(script, node, "GET", "real"));
    }

    [Fact]
    public void A_node_that_has_noticed_the_loss_does_not_elect_a_follower_that_lacks_the_same_write()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var (leader, restored, lagging) = (script.Leader, script.Followers.First(), script.Followers.Last());
        script.WaitForCatchUp();
        var copy = restored.Disk.Copy();
        script.Simulator.Network.Cut(leader.Id, lagging.Id);
        Assert.Equal("+OK", script.Execute(leader, "SET", "real", "1"));

        restored.Restore(copy);
        script.Simulator.Network.CutOneWay(restored.Id, leader.Id);
        restored.Restart();
        script.Simulator.RunUntil(() => restored.Core!.IsRepairing, "the node to detect the data loss");
        leader.Crash(losesPower: false);
        script.Run(milliseconds: 3000);
        Assert.Null(script.Simulator.Leader);

        script.Simulator.Network.Heal();
        leader.Restart();
        script.WaitForCatchUp();
        Assert.Equal("$1", script.Execute(script.Leader, "GET", "real"));
    }

    private static string ReadAt(ScriptedSimulation script, SimulatedNode node, params string[] request)
    {
        var send = script.Connect(node);
        send(["RAFT.READS", "FOLLOWER"]);
        return send(request);
    }
}
