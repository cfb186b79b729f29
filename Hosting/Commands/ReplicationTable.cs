using RedisLib;
using RedisTopologies.Hosting.Figures;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Commands;

/// <summary>Displays the <c>INFO replication</c> output of each data node as a table.</summary>
internal sealed class ReplicationTable() : NodeTable("show-replication", "Show replication")
{
    private static readonly string[] Columns = ["role", "master", "link", "replicas", "offset"];

    public static ReplicationTable Instance { get; } = new();

    public override IReadOnlyList<IRedisNodeResource> NodesOf(RedisTopologyResource topology) => topology.DataNodes;

    public override RedisCommand QuestionTo(RedisTopologyResource topology) => RedisCommand.Create("INFO", "replication");

    public override string Write(
        IReadOnlyList<NodeAnswer> answers, Func<string, RedisEndpoint> endpointOf, Func<RedisEndpoint, string> nameOf) =>
        WriteRows(Columns, answers, reply => Row(ReplyFields.OfInfo(reply), nameOf));

    internal static string[] Row(IReadOnlyDictionary<string, string> info, Func<RedisEndpoint, string> nameOf)
    {
        var isReplica = info.GetValueOrDefault("role") == "slave";
        return
        [
            isReplica ? "replica" : info.GetValueOrDefault("role", ""),
            isReplica ? info.NodeAt("master_host", "master_port", nameOf) : "",
            info.GetValueOrDefault("master_link_status", ""),
            info.GetValueOrDefault("connected_slaves", ""),
            info.GetValueOrDefault(isReplica ? "slave_repl_offset" : "master_repl_offset", ""),
        ];
    }
}
