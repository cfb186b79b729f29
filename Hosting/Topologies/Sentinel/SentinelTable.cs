using RedisLib;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Topologies.Sentinel;

/// <summary>Builds the dashboard table of sentinels from their <c>SENTINEL MASTER</c> replies.</summary>
internal sealed class SentinelTable() : NodeTable("show-sentinels", "Show sentinels")
{
    private static readonly string[] Columns = ["primary", "flags", "replicas", "other sentinels", "quorum", "epoch"];
    private static readonly string[] Fields = ["flags", "num-slaves", "num-other-sentinels", "quorum", "config-epoch"];

    public override IReadOnlyList<IRedisNodeResource> GetNodes(TopologyPlan plan) => plan.Sentinels;

    public override RedisCommand GetQuery(RedisTopologyResource topology) =>
        RedisCommand.Create("SENTINEL", "MASTER", topology.ServiceName!);

    public override string Write(
        IReadOnlyList<NodeReply> replies, Func<string, RedisEndpoint> getEndpoint, Func<RedisEndpoint, string> getName) =>
        WriteRows(Columns, replies, reply => GetRow(ReplyFields.ParseMap(reply), getName));

    internal static string[] GetRow(IReadOnlyDictionary<string, string> master, Func<RedisEndpoint, string> nameOf)
    {
        return [master.GetNodeName("ip", "port", nameOf), .. Fields.Select(field => master.GetValueOrDefault(field, ""))];
    }
}
