using RaftNode.Raft.Core.Membership;
using TestServers;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Helpers that connect test nodes to each other.</summary>
internal static class TransportNodes
{
    /// <summary>Creates a membership that contains the given nodes.</summary>
    public static MemberSet Members(params IEnumerable<TransportNode> nodes) => Members(nodes.Select(node => (node.Id, node.Port)));

    /// <summary>Creates a membership of voters that listen on the given loopback ports.</summary>
    public static MemberSet Members(IEnumerable<(ulong Id, int Port)> members, params ulong[] retired) => MemberSet.Create(
        members.Select(member =>
            new Member(member.Id, new HostAndPort("127.0.0.1", member.Port), new HostAndPort("127.0.0.1", 1), MemberRole.Voter)), retired);

    /// <summary>Gives every node the full membership and waits until all pairs are connected.</summary>
    public static async Task ConnectAllAsync(params TransportNode[] nodes)
    {
        foreach (var node in nodes)
        {
            node.SetMembers(Members(nodes));
        }

        await WaitUntilConnectedAsync(nodes);
    }

    public static Task WaitUntilConnectedAsync(params TransportNode[] nodes) => Eventually.Is(
        () => nodes.All(node => nodes.Where(other => other != node).All(other => node.IsConnectedWith(other.Id))));
}
