using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using RedisLib.Modes.Raft;

namespace NodeAgent.Topologies.Raft;

/// <summary>Shrinks a Raft group. Members are removed one at a time, and keep voting until then.</summary>
internal sealed class RaftResizing(Node node, RaftGroup group)
{
    private TopologyShape? _reached;

    /// <inheritdoc cref="Role.ResizeAsync"/>
    public async Task<string?> ResizeAsync(RaftInfoReply? own)
    {
        var (shape, servers) = (node.Shape, node.Servers);
        if (own is not null && shape == _reached && !FindSurplus(own, servers).Any()
            && servers.All(name => name == node.Name || group.FindMember(own, name) is { IsVoting: true }))
        {
            return null;
        }

        _reached = null;
        var members = own?.Peers.Select(group.GetName).OfType<string>() ?? [];
        var leader = RaftGroup.FindLeader(await group.SurveyAsync([.. servers.Union(members)]));
        if (own is null || leader is null)
        {
            return "the group has no leader. If a majority of its members was removed before it could shrink, restore the previous size.";
        }

        if (shape != node.Shape)
        {
            return "the size has changed again";
        }

        // Remove unreachable members first and without waiting, because each of them makes a quorum harder to reach.
        if (FindSurplus(leader.Info, servers).FirstOrDefault(member => !member.IsConnected) is { } unreachable
            && HasQuorumWithout(leader.Info, unreachable))
        {
            return await RemoveAsync(leader, unreachable);
        }

        if (servers.FirstOrDefault(name => name != leader.Name && !IsConnectedVoter(leader.Info, name)) is { } missing)
        {
            return $"waiting for {missing} to be a connected voter; no reachable member is removed until then";
        }

        if (!servers.Contains(leader.Name))
        {
            await group.ChangeAsync(leader.Name, RequestKind.TransferLeadership, own.Id);
            return $"transferring leadership from {leader.Name}";
        }

        if (FindSurplus(leader.Info, servers).FirstOrDefault() is { } surplus)
        {
            return await RemoveAsync(leader, surplus);
        }

        _reached = shape;
        return null;
    }

    /// <inheritdoc cref="Role.WithdrawAsync"/>
    public async Task<string?> WithdrawAsync() =>
        RaftGroup.FindLeader(await group.SurveyAsync(node.Servers)) is { } leader
            && group.FindMember(leader.Info, node.Name) is null && await IsCommittedAsync(leader)
            ? null
            : $"waiting for {node.Servers[0]} to remove this node from the group; its log shows the progress";

    /// <summary>Returns whether the leader would still reach a quorum after <paramref name="member"/> is removed.</summary>
    private static bool HasQuorumWithout(RaftInfoReply leader, RaftPeer member)
    {
        var voters = leader.Peers.Where(peer => peer.IsVoting && peer.Id != member.Id).ToList();
        return (voters.Count(peer => peer.IsConnected) + 1) * 2 > voters.Count + 1;
    }

    private async Task<string> RemoveAsync(RaftView leader, RaftPeer member) =>
        $"removing {group.GetName(member)}: {(await group.ChangeAsync(leader.Name, RequestKind.RemoveMember, member.Id)).Message}";

    /// <summary>Returns whether the leader's log is committed. A removal that it shows may still need this node's vote.</summary>
    private async Task<bool> IsCommittedAsync(RaftView leader)
    {
        if (leader.Info.CommitIndex >= leader.LastIndex)
        {
            return true;
        }

        await node.DelayAsync(Node.IdleInterval);
        return await group.SurveyAsync([leader.Name]) is [var later]
            && later.Info.Term == leader.Info.Term && later.Info.CommitIndex >= leader.LastIndex;
    }

    private bool IsConnectedVoter(RaftInfoReply leader, string name) =>
        group.FindMember(leader, name) is { IsVoting: true, IsConnected: true };

    private IEnumerable<RaftPeer> FindSurplus(RaftInfoReply info, IReadOnlyList<string> servers) =>
        info.Peers.Where(member => group.GetName(member) is { } name && !servers.Contains(name));
}
