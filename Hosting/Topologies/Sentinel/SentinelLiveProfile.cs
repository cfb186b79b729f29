using RedisLib;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Dashboard.LivePage;

namespace RedisTopologies.Hosting.Topologies.Sentinel;

/// <summary>Describes a Sentinel deployment on the live page.</summary>
internal sealed class SentinelLiveProfile : LiveProfile
{
    public override string Tagline => "Asynchronous replication, failover by sentinels";

    public override NodeReport Read(IRedisNodeResource node, NodeSnapshot snapshot, Func<RedisEndpoint, string> getName)
    {
        if (!node.IsSentinel)
        {
            return base.Read(node, snapshot, getName);
        }

        // The field looks like this: name=cache,status=ok,address=127.0.0.1:6379,slaves=2,sentinels=3
        var fields = snapshot.Info.GetValueOrDefault("master0", "").Split(',', '=');
        if (fields is not ["name", _, "status", var status, "address", var address, ..])
        {
            return new NodeReport("sentinel", IsPrimary: false, "no primary");
        }

        var name = RedisEndpoint.TryParse(address, out var master) ? getName(master) : address;
        var isDown = status != "ok";
        var detail = isDown ? $"{name} down" : $"sees {name}";
        return new NodeReport("sentinel", IsPrimary: false, detail) { Follows = name, IsLinkUp = !isDown };
    }

    public override string ExplainLoss(ExperimentFault fault, string target) => fault == ExperimentFault.Partition
        ? $" because the partitioned {target} kept accepting them, and the other nodes promoted a replica that didn't have them"
        : base.ExplainLoss(fault, target);
}
