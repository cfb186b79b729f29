using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Dashboard.LivePage;
using static RedisTopologies.Hosting.Dashboard.LivePage.Wording;

namespace RedisTopologies.Hosting.Topologies.Cluster;

/// <summary>Describes a Redis Cluster on the live page.</summary>
internal sealed class ClusterLiveProfile : LiveProfile
{
    public override string Tagline => "Sharded, asynchronous, automatic failover";

    public override NodeReport Read(IRedisNodeResource node, NodeSnapshot snapshot, Func<RedisEndpoint, string> getName)
    {
        var report = base.Read(node, snapshot, getName);
        if (!report.IsPrimary)
        {
            return report with { Slots = [] };
        }

        var slots = ClusterNodesReply.Parse(snapshot.MasterReply.AsString(), snapshot.Endpoint)
            .First(one => one.Flags.Contains("myself")).Slots;

        // Every node starts as a master, but isn't a shard's primary until it has slots.
        return slots is []
            ? report with { Role = "no slots", IsPrimary = false, Slots = [], Detail = string.Empty }
            : report with { Slots = slots, Detail = $"{Format(slots.Sum(range => range.Count))} slots" };
    }

    public override string ExplainLoss(ExperimentFault fault, string target) => fault == ExperimentFault.Partition
        ? $" because the partitioned {target} accepted them, and a replica took over the slots without them"
        : base.ExplainLoss(fault, target);
}
