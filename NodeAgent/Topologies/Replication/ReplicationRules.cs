using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;

namespace NodeAgent.Topologies.Replication;

/// <summary>Defines a master-replica topology. Its data nodes vote, and only an operator replaces a primary that doesn't respond.</summary>
internal sealed class ReplicationRules(Node node) : ShardRules(node)
{
    public override IReadOnlyList<string> Voters => Members;

    public override bool FailsOver => false;

    public override bool SupportsMigration => true;

    public override bool KeepsReplacedPrimary { get; } = node.Settings.AvailabilityAfter is null;
}
