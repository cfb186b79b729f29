using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Migration;
using static RedisLib.RedisConfigurationException;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// Implements Redis Cluster mode, in which hash slots are divided among several masters and replicas provide automatic failover.
/// </summary>
internal sealed class ClusterMode : TopologyMode
{
    public override RedisMode Mode => RedisMode.Cluster;

    public override string Name => "cluster";

    public override string MigrationError => MigrationChecks.ClusterNotSupported;

    public override void Validate(TopologySpecification specification)
    {
        var nodes = specification.DataNodes.Count;
        ThrowUnless(
            specification.Masters >= 1 && specification.Masters <= nodes,
            nameof(specification.Masters),
            $"{specification.Masters} is not a valid number of masters for {nodes} nodes. Specify a value from 1 to {nodes}.");
    }

    public override IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory) =>
        new ClusterConnection(options, loggerFactory);

    public override ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes) =>
        new ClusterAdministrator(specification, nodes);
}
