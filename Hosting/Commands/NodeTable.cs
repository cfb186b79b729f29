using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Commands;

/// <summary>A table of the nodes' own reports, and the command that shows it.</summary>
/// <param name="name">The command, such as <c>show-replication</c>.</param>
/// <param name="displayName">Such as <c>Show replication</c>.</param>
internal abstract class NodeTable(string name, string displayName)
{
    public string Name => name;

    public string DisplayName => displayName;

    public abstract IReadOnlyList<IRedisNodeResource> NodesOf(RedisTopologyResource topology);

    public abstract RedisCommand QuestionTo(RedisTopologyResource topology);

    /// <summary>The answers in Markdown.</summary>
    public abstract string Write(
        IReadOnlyList<NodeAnswer> answers, Func<string, RedisEndpoint> endpointOf, Func<RedisEndpoint, string> nameOf);

    /// <summary>A row for each node, with its reply or with why there is none.</summary>
    protected static string WriteRows(IReadOnlyList<string> columns, IEnumerable<NodeAnswer> answers, Func<RespValue, string[]> row) =>
        MarkdownTable.Write(
            ["node", .. columns],
            answers.Select(answer => answer.Reply is { } reply ? [answer.Node, .. row(reply)] : new[] { answer.Node, answer.Problem }));
}
