using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Core.Shards;
using NodeAgent.Topologies.Cluster;
using NodeAgent.Topologies.Raft;
using NodeAgent.Topologies.Replication;
using NodeAgent.Topologies.Sentinel;
using NodeAgent.Topologies.Server;

namespace NodeAgent.Topologies;

/// <summary>Creates the role for each kind of node.</summary>
internal static class Roles
{
    public static Role Create(Node node) => node.Settings.Kind switch
    {
        NodeKind.Standalone => new ServerRole(node),
        NodeKind.Replication => new ReplicaSetRole(node, new ReplicationRules(node)),
        NodeKind.Monitored => new MonitoredRole(node),
        NodeKind.Sentinel => new SentinelRole(node),
        NodeKind.Cluster => new ClusterRole(node),
        NodeKind.Raft => new RaftRole(node),
        _ => throw new StartException($"this agent doesn't support {node.Settings.Kind} nodes. Publish the application again."),
    };
}
