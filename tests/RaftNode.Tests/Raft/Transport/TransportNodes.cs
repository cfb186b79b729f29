using RaftNode.Raft.Core.Membership;
using TestServers;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Nodes that know each other.</summary>
internal static class TransportNodes
{
    /// <summary>The nodes as members.</summary>
    public static MemberSet Members(params IEnumerable<TransportNode> nodes) => Members(nodes.Select(node => (node.Id, node.Port)));

    /// <summary>Members at ports of this machine.</summary>
    public static MemberSet Members(IEnumerable<(ulong Id, int Port)> members, params ulong[] retired) => MemberSet.Of(
        members.Select(member => new Member(member.Id, new HostAndPort("127.0.0.1", member.Port), new HostAndPort("127.0.0.1", 1), MemberRole.Voter)), retired);

    /// <summary>Tells all of all, and waits until each is connected with each other.</summary>
    public static async Task IntroduceAsync(params TransportNode[] nodes)
    {
        foreach (var node in nodes)
        {
            node.SetMembers(Members(nodes));
        }

        await AreConnectedAsync(nodes);
    }

    public static Task AreConnectedAsync(params TransportNode[] nodes) => Eventually.Is(
        () => nodes.All(node => nodes.Where(other => other != node).All(other => node.IsConnectedWith(other.Id))));
}
