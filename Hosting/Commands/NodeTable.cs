using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Commands;

/// <summary>The base class for commands that query the nodes of a topology and display the replies as a table.</summary>
/// <param name="name">The command name, such as <c>show-replication</c>.</param>
/// <param name="displayName">The display name, such as <c>Show replication</c>.</param>
internal abstract class NodeTable(string name, string displayName)
{
    public string Name => name;

    public string DisplayName => displayName;

    public abstract IReadOnlyList<IRedisNodeResource> NodesOf(RedisTopologyResource topology);

    public abstract RedisCommand QuestionTo(RedisTopologyResource topology);

    /// <summary>Formats the replies of the nodes as a Markdown table.</summary>
    public abstract string Write(
        IReadOnlyList<NodeAnswer> answers, Func<string, RedisEndpoint> endpointOf, Func<RedisEndpoint, string> nameOf);

    /// <summary>
    /// Formats a table with one row per node. Each row contains the node's reply, or an error message if the node didn't reply.
    /// </summary>
    protected static string WriteRows(IReadOnlyList<string> columns, IEnumerable<NodeAnswer> answers, Func<RespValue, string[]> row) =>
        MarkdownTable.Write(
            ["node", .. columns],
            answers.Select(answer => answer.Reply is { } reply ? [answer.Node, .. row(reply)] : new[] { answer.Node, answer.Problem }));
}
