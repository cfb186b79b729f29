using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;
using RedisLib.Modes.Raft;

namespace NodeAgent.Topologies.Raft;

/// <summary>Creates or joins the Raft group. A node that has its data rejoins without the agent's help.</summary>
internal sealed class RaftJoining(Node node, RaftGroup group)
{
    /// <summary>The time for joining the group. The server copies all data before it replies.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromMinutes(2);

    private readonly HashSet<string> _logged = [];

    /// <summary>Takes one step for a node that isn't an active voter.</summary>
    public async Task StepAsync(RaftInfoReply own)
    {
        var servers = node.Servers;
        var others = await group.SurveyAsync([.. servers.Where(name => name != node.Name)]);

        // During a shrink, the leader can be outside the shape.
        var surplus = others.SelectMany(other => other.Info.Peers).Select(group.GetName).OfType<string>().Except(servers);
        others.AddRange(RaftGroup.FindLeader(others) is null ? await group.SurveyAsync([.. surplus]) : []);
        if (!node.IsActive || !node.IsMember)
        {
            return;
        }

        var leader = RaftGroup.FindLeader(others);
        if (leader is not null && WasRemoved(own, leader.Info))
        {
            node.IsRemoved = true;
            node.Changed.Raise();
        }
        else if (own.IsUninitialized && leader is not null)
        {
            await JoinAsync(leader, others);
        }
        else if (own.IsUninitialized && servers[0] == node.Name && AreAllEmpty(others, servers))
        {
            await RunAsync("creating the Raft group", () => group.RunAsync(RedisCommand.Create("RAFT.CLUSTER", "INIT"), JoinTimeout));
        }
    }

    /// <summary>Returns whether every other node has replied that it has no data. An unreachable one might belong to a group.</summary>
    private static bool AreAllEmpty(List<RaftView> others, IReadOnlyList<string> servers) =>
        others.Count == servers.Count - 1 && others.TrueForAll(other => other.Info.IsUninitialized);

    /// <summary>Returns whether this node has the data of a former member, and the leader of its group doesn't list it.</summary>
    private bool WasRemoved(RaftInfoReply own, RaftInfoReply leader) => group.FindMember(leader, node.Name) is null && (own.IsUninitialized
        ? own.Error?.Contains("removed", StringComparison.Ordinal) == true
        : own.ClusterId == leader.ClusterId && own.Term <= leader.Term && leader.Peers.All(member => member.Id != own.Id));

    private Task JoinAsync(RaftView leader, List<RaftView> others)
    {
        if (group.FindMember(leader.Info, node.Name) is { } former)
        {
            return RunAsync(
                $"removing this node's former ID {former.Id} from the Raft group, because its data is gone",
                () => group.ChangeAsync(leader.Name, RequestKind.RemoveMember, former.Id));
        }

        var members = others.Where(other => other.Info.State == "up")
            .Select(other => (RedisArgument)$"{new RedisEndpoint(other.Address.Name, other.Address.Port)}");
        var join = RedisCommand.Create("RAFT.CLUSTER", ["JOIN", .. members]);
        return RunAsync($"joining the Raft group led by {leader.Name}", () => group.RunAsync(join, JoinTimeout));
    }

    /// <summary>Runs a step. Logs it and its failure only once, because a step is repeated until it succeeds.</summary>
    private async Task RunAsync(string step, Func<Task<CommandResult>> run)
    {
        if (_logged.Add(step))
        {
            node.Host.Log(step);
        }

        if (await run() is { IsSuccess: false } result && _logged.Add($"{step} failed"))
        {
            node.Host.Log($"{step} failed, and will be retried: {result.Message}");
        }
    }
}
