using RedisLib;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Azure;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>Represents a Redis master that accepts writes and its replicas. Failover is manual.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="replicas">The number of replicas.</param>
public sealed class RedisReplicationResource(string name, int replicas) : RedisTopologyResource(name, RedisMode.MasterReplica)
{
    internal override TopologyShape Shape { get; } = new(DataNodes: 1 + replicas, Sentinels: 0, Masters: 1, HasBus: false);

    internal override string Icon => "DatabaseMultiple";

    internal override bool RunsOnEitherServer => true;

    /// <summary>
    /// Gets the failover command. The command stays available when the master is down because, without Sentinel, it's how a replica gets
    /// promoted.
    /// </summary>
    internal override FailoverCommand Failover { get; } = FailoverCommand.OfRedis with { NeedsMaster = false };

    internal override string ConfigurationOf(IRedisNodeResource node, NodeConfiguration configuration) =>
        configuration.Server(text => configuration.AddRole(configuration.AddReplication(text)));

    internal override ManagedRedis ManagedRedis { get; } = new("NoCluster", RedisMode.MasterReplica);

    internal override NodeScript ScriptOf(IRedisNodeResource node) => new(NodeScript.Replication);
}
