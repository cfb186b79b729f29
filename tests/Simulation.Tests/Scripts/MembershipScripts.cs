using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using Simulation.Nemeses;

namespace Simulation.Tests.Scripts;

/// <summary>Members that come and go.</summary>
public sealed class MembershipScripts
{
    /// <summary>The member reads of the first members, and is none of them, before it reads of itself.</summary>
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
