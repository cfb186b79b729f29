using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>Represents a standalone Redis server. Clients see it as a master with no replicas.</summary>
/// <param name="name">The name of the resource.</param>
public class RedisServerResource(string name) : RedisTopologyResource(name, RedisMode.MasterReplica), ICustomPublishing
{
    internal override TopologyShape DeclaredShape { get; } = new(DataNodes: 1, Sentinels: 0, Masters: 1, HasBus: false);

    internal override string Icon => "Database";

    internal override bool SupportsBothServers => true;

    internal override bool IsResizable => false;

    internal override bool HasLocalAgents => false;

    /// <summary>Gets the number of servers for a drill: a primary, and a replica that can replace it.</summary>
    internal override int DrillServers => 2;

    /// <summary>
    /// Returns the server's configuration file. Replication settings are omitted because they don't apply to a standalone server,
    /// except the one that lets a drill copy its data without a delay.
    /// </summary>
    internal override string BuildConfiguration(IRedisNodeResource node, NodeConfiguration configuration) =>
        configuration.BuildServerConfig(
            text => configuration.AddPersistence(text).AddText("repl-diskless-sync-delay", configuration.IsRelayed ? "0" : null));

    ManagedRedis ICustomPublishing.ManagedRedis { get; } = new("NoCluster", RedisMode.MasterReplica);
}
