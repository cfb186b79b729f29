using RedisLib;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.LivePage;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Running;
using RedisTopologies.Hosting.Topologies.Replication;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>Represents a Redis master that accepts writes and its replicas. Failover is manual.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="replicas">The number of replicas.</param>
public sealed class RedisReplicationResource(string name, int replicas) : RedisTopologyResource(name, RedisMode.MasterReplica)
{
    internal override TopologyShape DeclaredShape { get; } = new(DataNodes: 1 + replicas, Sentinels: 0, Masters: 1, HasBus: false);

    internal override string Icon => "DatabaseMultiple";

    internal override LiveProfile LiveProfile { get; } = new ReplicationLiveProfile();

    internal override bool SupportsBothServers => true;

    /// <summary>
    /// Gets the failover command. The command stays available when the master is down because, without Sentinel, it's how a replica gets
    /// promoted.
    /// </summary>
    internal override FailoverCommand Failover { get; } = FailoverCommand.Default with { RequiresMaster = false };

    internal override bool NeedsOperator => true;

    internal override void AddCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology) =>
        OperatorCommands.AddToTopology(builder, topology);

    internal override void AddNodeCommands(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology) =>
        OperatorCommands.AddToNode(node, topology);

    internal override string BuildConfiguration(IRedisNodeResource node, NodeConfiguration configuration) =>
        configuration.BuildServerConfig(text => configuration.AddRole(configuration.AddReplication(text)));

    internal override ManagedRedis ManagedRedis { get; } = new("NoCluster", RedisMode.MasterReplica);

    internal override NodeScript GetScript(IRedisNodeResource node) =>
        new(NodeScript.Replication) { ResizeParts = [NodeScript.ReplicationResize] };
}
