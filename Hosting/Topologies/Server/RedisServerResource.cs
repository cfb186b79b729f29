using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing.Azure;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>One server by itself. To clients it is a master without replicas.</summary>
/// <param name="name">The name of the resource.</param>
public class RedisServerResource(string name) : RedisTopologyResource(name, RedisMode.MasterReplica)
{
    internal override TopologyShape Shape { get; } = new(DataNodes: 1, Sentinels: 0, Masters: 1, HasBus: false);

    internal override string Icon => "Database";

    internal override bool RunsOnEitherServer => true;

    /// <summary>No setting of replication means anything to a server by itself.</summary>
    internal override string ConfigurationOf(IRedisNodeResource node, NodeConfiguration configuration) =>
        configuration.Server(text => configuration.AddPersistence(text));

    internal override ManagedRedis ManagedRedis { get; } = new("NoCluster", RedisMode.MasterReplica);
}
