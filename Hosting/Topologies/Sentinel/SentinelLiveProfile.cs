using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.LivePage;
using RedisTopologies.Hosting.Statistics;

namespace RedisTopologies.Hosting.Topologies.Sentinel;

/// <summary>Describes a Sentinel deployment on the live page.</summary>
internal sealed class SentinelLiveProfile : LiveProfile
{
    public override string Tagline => "Asynchronous replication, failover by sentinels";

    public override async Task<NodeReport> ReadAsync(
        IRedisNodeResource node, NodeConnection connection, Func<RedisEndpoint, string> getName, CancellationToken cancellationToken)
    {
        if (!node.IsSentinel)
        {
            return await base.ReadAsync(node, connection, getName, cancellationToken).ConfigureAwait(false);
        }

        var reply = await connection.ExecuteAsync(RedisCommand.Create("SENTINEL", "MASTERS"), cancellationToken).ConfigureAwait(false);
        if (reply.AsArray() is not [var first, ..])
        {
            return new NodeReport("sentinel", IsPrimary: false, "no master");
        }

        var master = ReplyFields.ParseMap(first);
        var name = master.GetNodeName("ip", "port", getName);
        var isDown = master.GetValueOrDefault("flags", "").Contains("_down", StringComparison.Ordinal);
        var detail = isDown ? $"{name} down" : $"sees {name}";
        return new NodeReport("sentinel", IsPrimary: false, detail) { Follows = name, IsLinkUp = !isDown };
    }

    public override string ExplainLoss(ExperimentFault fault, string target) => fault == ExperimentFault.Isolate
        ? $" because the isolated {target} kept accepting them, and the sentinels promoted a replica that didn't have them"
        : base.ExplainLoss(fault, target);
}
