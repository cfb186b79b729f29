using RedisLib;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Topologies.Replication;
using NodeKind = NodeAgent.Core.Settings.NodeKind;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>Represents a Redis master that accepts writes and its replicas. Failover is manual.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="replicas">The number of replicas.</param>
public sealed class RedisReplicationResource(string name, int replicas)
    : RedisTopologyResource(name, RedisMode.MasterReplica), ICustomCommands, ICustomLiveProfile, ICustomPublishing
{
    internal override TopologyShape DeclaredShape { get; } = new(DataNodes: 1 + replicas, Sentinels: 0, Masters: 1, HasBus: false);

    internal override string Icon => "DatabaseMultiple";

    LiveProfile ICustomLiveProfile.LiveProfile { get; } = new ReplicationLiveProfile();

    internal override bool SupportsBothServers => true;

    /// <summary>
    /// Gets the failover command. The command stays available when the master is down because, without Sentinel, it's how a replica gets
    /// promoted.
    /// </summary>
    FailoverCommand ICustomCommands.Failover { get; } = FailoverCommand.Default with { RequiresMaster = false };

    internal override bool NeedsOperator => true;

    internal override IReadOnlyList<FailoverPhase> FailoverPhases => [FailoverPhase.Handover];

    void ICustomCommands.AddCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology) =>
        OperatorCommands.AddToTopology(builder, topology);

    void ICustomCommands.AddNodeCommands(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology) =>
        OperatorCommands.AddToNode(node, topology);

    internal override string BuildConfiguration(IRedisNodeResource node, NodeConfiguration configuration) =>
        configuration.BuildServerConfig(text => configuration.AddReplication(text));

    ManagedRedis ICustomPublishing.ManagedRedis { get; } = new("NoCluster", RedisMode.MasterReplica);

    internal override NodeKind GetKind(IRedisNodeResource node) => NodeKind.Replication;
}
