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
    public void A_member_that_joins_late_does_not_take_itself_for_removed()
    {
        var tuning = new Tuning { Core = new RaftSettings { AppendBytes = 1 } };
        using var script = new ScriptedLife(founders: 3, tuning);
        for (var i = 0; i < 20; i++)
        {
            script.Ask(script.Leader, "RPUSH", "list", $"{i}");
        }

        new OperatorNemesis(script.Life, new NetworkNemesis(script.Life)).Add();
        var added = script.Life.Nodes[3];
        script.Life.RunUntil(() => script.Life.Members.IsVoter(added.Id) || added.Group?.Phase == GroupPhase.Removed, "a new voter");

        Assert.Equal(GroupPhase.Up, added.Group!.Phase);
        script.Settle();
    }
}
