using RedisLib;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Figures;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Topologies.Sentinel;

/// <summary>Builds the dashboard table of sentinels from their <c>SENTINEL MASTER</c> replies.</summary>
internal sealed class SentinelTable() : NodeTable("show-sentinels", "Show sentinels")
{
    private static readonly string[] Columns = ["master", "flags", "replicas", "other sentinels", "quorum", "epoch"];
    private static readonly string[] Fields = ["flags", "num-slaves", "num-other-sentinels", "quorum", "config-epoch"];

    public override IReadOnlyList<IRedisNodeResource> NodesOf(RedisTopologyResource topology) => topology.Sentinels;

    public override RedisCommand QuestionTo(RedisTopologyResource topology) =>
        RedisCommand.Create("SENTINEL", "MASTER", topology.ServiceName!);

    public override string Write(
        IReadOnlyList<NodeAnswer> answers, Func<string, RedisEndpoint> endpointOf, Func<RedisEndpoint, string> nameOf) =>
        WriteRows(Columns, answers, reply => Row(ReplyFields.OfMap(reply), nameOf));

    internal static string[] Row(IReadOnlyDictionary<string, string> master, Func<RedisEndpoint, string> nameOf)
    {
        return [master.NodeAt("ip", "port", nameOf), .. Fields.Select(field => master.GetValueOrDefault(field, ""))];
    }
}
