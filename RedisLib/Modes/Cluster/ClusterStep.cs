namespace RedisLib.Modes.Cluster;

/// <summary>Represents a CLUSTER command to run on a node while forming a cluster.</summary>
/// <param name="Node">The node that runs the command.</param>
/// <param name="Arguments">The subcommand and its arguments, such as <c>MEET 127.0.0.1 7001 17001</c>.</param>
internal sealed record ClusterStep(RedisEndpoint Node, IReadOnlyList<string> Arguments)
{
    public static ClusterStep Create(RedisEndpoint node, params string[] arguments) => new(node, arguments);

    /// <summary>Returns the node's endpoint followed by the command text.</summary>
    public override string ToString() => $"{Node}: CLUSTER {string.Join(' ', Arguments)}";
}
