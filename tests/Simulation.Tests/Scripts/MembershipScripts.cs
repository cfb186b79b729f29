using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using Simulation.Nemeses;

namespace Simulation.Tests.Scripts;

/// <summary>Tests Raft membership changes.</summary>
public sealed class MembershipScripts
{
    /// <summary>
    /// While catching up, the new node replays the initial membership, which doesn't include it, before it reaches the entry that adds it.
    /// </summary>
    [Fact]
    public void A_node_that_joins_late_does_not_consider_itself_removed()
    {
        var tuning = new Tuning { Core = new RaftSettings { AppendBytes = 1 } };
        using var script = new ScriptedSimulation(nodeCount: 3, tuning);
        for (var i = 0; i < 20; i++)
        {
            script.Execute(script.Leader, "RPUSH", "list", $"{i}");
        }

        new OperatorNemesis(script.Simulator, new NetworkNemesis(script.Simulator)).Add();
        var added = script.Simulator.Nodes[3];
        script.Simulator.RunUntil(
            () => script.Simulator.Members.IsVoter(added.Id) || added.Group?.Phase == RaftPhase.Removed, "a new voter");

        Assert.Equal(RaftPhase.Up, added.Group!.Phase);
        script.WaitForCatchUp();
    }
}
