using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Topologies.Cluster;

/// <summary>
/// Builds the dashboard table of cluster nodes from <c>CLUSTER NODES</c>. Only the first successful reply is used, because the nodes of a
/// healthy cluster report the same state.
/// </summary>
internal sealed class ClusterTable() : NodeTable("show-cluster-nodes", "Show cluster nodes")
{
    private static readonly string[] Columns = ["node", "role", "primary", "slots", "flags", "link"];

    public override IReadOnlyList<IRedisNodeResource> GetNodes(TopologyPlan plan) => plan.Members;

    public override RedisCommand GetQuery(RedisTopologyResource topology) => ClusterNodesReply.Command;

    public override string Write(
        IReadOnlyList<NodeReply> replies, Func<string, RedisEndpoint> getEndpoint, Func<RedisEndpoint, string> getName)
    {
        var errors = replies.Where(reply => reply.Reply is null).Select(reply => $"\n{reply.Node}: {reply.Error}\n");
        var text = replies.FirstOrDefault(reply => reply.Reply is not null) is { Reply: { } reply } first
            ? $"As reported by {first.Node}:\n\n"
                + MarkdownTable.Write(Columns, GetRows(ClusterNodesReply.Parse(reply.AsString(), getEndpoint(first.Node)), getName))
            : "No node responded.\n";
        return text + string.Concat(errors);
    }

    /// <summary>Returns one table row for each cluster node, sorted by node name.</summary>
    internal static IEnumerable<string[]> GetRows(IReadOnlyList<ClusterNode> nodes, Func<RedisEndpoint, string> nameOf)
    {
        var names = nodes.ToDictionary(
            node => node.Id, node => node.Endpoint is { } endpoint ? nameOf(endpoint) : node.Id, StringComparer.Ordinal);
        return nodes.OrderBy(node => names[node.Id], StringComparer.Ordinal).Select(node => new[]
        {
            names[node.Id],
            node.Flags.Contains("slave") ? "replica" : "primary",
            node.MasterId is { } master ? names.GetValueOrDefault(master, master) : "",
            string.Join(' ', node.Slots),
            string.Join(' ', node.Flags.Except(["myself", "master", "slave"])),
            node.IsLinkConnected ? "connected" : "disconnected",
        });
    }
}
