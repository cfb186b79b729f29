using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>The base class for commands that query the nodes of a topology and display the replies as a table.</summary>
/// <param name="name">The command name, such as <c>show-replication</c>.</param>
/// <param name="displayName">The display name, such as <c>Show replication</c>.</param>
internal abstract class NodeTable(string name, string displayName)
{
    public string Name => name;

    public string DisplayName => displayName;

    public abstract IReadOnlyList<IRedisNodeResource> GetNodes(TopologyPlan plan);

    public abstract RedisCommand GetQuery(RedisTopologyResource topology);

    /// <summary>Formats the replies of the nodes as a Markdown table.</summary>
    public abstract string Write(
        IReadOnlyList<NodeReply> replies, Func<string, RedisEndpoint> getEndpoint, Func<RedisEndpoint, string> getName);

    /// <summary>
    /// Formats a table with one row per node. Each row contains the node's reply, or an error message if the node didn't reply.
    /// </summary>
    protected static string WriteRows(IReadOnlyList<string> columns, IEnumerable<NodeReply> replies, Func<RespValue, string[]> row) =>
        MarkdownTable.Write(
            ["node", .. columns],
            replies.Select(result => result.Reply is { } reply ? [result.Node, .. row(reply)] : new[] { result.Node, result.Error }));
}
