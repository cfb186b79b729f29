using RedisLib;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Displays the <c>INFO replication</c> output of each data node as a table.</summary>
internal sealed class ReplicationTable() : NodeTable("show-replication", "Show replication")
{
    private static readonly string[] Columns = ["role", "primary", "link", "replicas", "offset"];

    public static ReplicationTable Instance { get; } = new();

    public override IReadOnlyList<IRedisNodeResource> GetNodes(TopologyPlan plan) => plan.Members;

    public override RedisCommand GetQuery(RedisTopologyResource topology) => RedisCommand.Create("INFO", "replication");

    public override string Write(
        IReadOnlyList<NodeReply> replies, Func<string, RedisEndpoint> getEndpoint, Func<RedisEndpoint, string> getName) =>
        WriteRows(Columns, replies, reply => FormatRow(ReplyFields.ParseInfo(reply), getName));

    internal static string[] FormatRow(IReadOnlyDictionary<string, string> info, Func<RedisEndpoint, string> getName)
    {
        var isReplica = info.GetValueOrDefault("role") == "slave";
        return
        [
            isReplica ? "replica" : info.GetValueOrDefault("role", ""),
            isReplica ? info.GetNodeName("master_host", "master_port", getName) : "",
            info.GetValueOrDefault("master_link_status", ""),
            info.GetValueOrDefault("connected_slaves", ""),
            info.GetValueOrDefault(isReplica ? "slave_repl_offset" : "master_repl_offset", ""),
        ];
    }
}
