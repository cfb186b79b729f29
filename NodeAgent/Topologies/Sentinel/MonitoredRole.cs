using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;

namespace NodeAgent.Topologies.Sentinel;

/// <summary>Runs a server that sentinels monitor.</summary>
internal sealed class MonitoredRole(Node node) : ReplicaSetRole(node, new MonitoredRules(node))
{
    /// <summary>Gets the rule that keeps any sentinel from changing the server's role, even one that has the app's password.</summary>
    public override string DefaultUserRules => "-slaveof";
}
