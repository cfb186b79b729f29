using System.Globalization;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Dashboard.LivePage;
using static RedisTopologies.Hosting.Dashboard.LivePage.Wording;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Describes a Raft group on the live page.</summary>
internal sealed class RaftLiveProfile : LiveProfile
{
    public override string Tagline => "A majority stores each write, elected primary";

    public override bool IsAsynchronous => false;

    public override NodeReport Read(IRedisNodeResource node, NodeSnapshot snapshot, Func<RedisEndpoint, string> getName)
    {
        var info = snapshot.Info;
        long GetNumber(string field) =>
            long.TryParse(info.GetValueOrDefault(field), CultureInfo.InvariantCulture, out var value) ? value : 0;

        var state = new RaftMemberState(
            GetNumber("raft_node_id"),
            info.GetValueOrDefault("raft_state", ""),
            info.GetValueOrDefault("raft_role", ""),
            info.GetValueOrDefault("raft_is_voting") == "yes",
            GetNumber("raft_current_term"),
            GetNumber("raft_commit_index"),
            GetNumber("raft_last_applied_index"),
            Lag: null);
        var isLeader = state.Role == "leader";
        var leader = RaftPeers.GetClientAddress(info, info.GetValueOrDefault("raft_leader_id"));
        return new NodeReport(RaftStatus.GetRoleText(state, isLeader), isLeader, $"term {state.Term}, commit {Format(state.CommitIndex)}")
        {
            Follows = !isLeader && RedisEndpoint.TryParse(leader ?? "", out var endpoint) ? getName(endpoint) : null,
            IsLinkUp = leader is not null,
            Offset = isLeader ? state.CommitIndex : state.AppliedIndex,
        };
    }

    public override string FormatLag(long lag) => $"lag {Format(lag)}";

    public override string ExplainLoss(ExperimentFault fault, string target) =>
        ", which Raft rules out unless nodes lose their data. Check the logs of the nodes, and report this as a bug";

    public override string ExplainNoLoss(ExperimentFault fault, string target) => fault == ExperimentFault.DropReply
        ? "Lost nothing. RedisLib retries a write whose reply is lost, and the primary recognizes the retry instead of running it twice"
        : "Lost nothing, because the primary acknowledges a write only after a majority has stored it, so any new primary has it too";
}
