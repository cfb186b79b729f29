using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisTopologies.Hosting.LivePage;
using static RedisTopologies.Hosting.LivePage.Wording;

namespace RedisTopologies.Hosting.Topologies.Cluster;

/// <summary>Describes a Redis Cluster on the live page.</summary>
internal sealed class ClusterLiveProfile : LiveProfile
{
    public override string Tagline => "Sharded, asynchronous, automatic failover";

    public override async Task<NodeReport> ReadAsync(
        IRedisNodeResource node, NodeConnection connection, Func<RedisEndpoint, string> getName, CancellationToken cancellationToken)
    {
        var report = await base.ReadAsync(node, connection, getName, cancellationToken).ConfigureAwait(false);
        if (!report.IsPrimary)
        {
            return report with { Slots = [] };
        }

        var reply = await connection.ExecuteAsync(ClusterNodesReply.Command, cancellationToken).ConfigureAwait(false);
        var slots = ClusterNodesReply.Parse(reply.AsString(), connection.Endpoint).First(one => one.Flags.Contains("myself")).Slots;
        return report with { Slots = slots, Detail = $"{Format(slots.Sum(range => range.Count))} slots" };
    }

    public override string ExplainLoss(ExperimentFault fault, string target) => fault == ExperimentFault.Isolate
        ? $" because the isolated {target} accepted them, and a replica took over the slots without them"
        : base.ExplainLoss(fault, target);
}
