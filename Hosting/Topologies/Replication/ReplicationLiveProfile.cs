using RedisTopologies.Hosting.Dashboard.LivePage;

namespace RedisTopologies.Hosting.Topologies.Replication;

/// <summary>Describes a master and its replicas on the live page.</summary>
internal sealed class ReplicationLiveProfile : LiveProfile
{
    public override string Tagline => "Asynchronous replication, manual failover";

    public override string ExplainLoss(ExperimentFault fault, string target) => fault == ExperimentFault.Partition
        ? $" because the partitioned {target} kept accepting them, and discarded them when an operator made it a replica of the new primary"
        : base.ExplainLoss(fault, target);
}
