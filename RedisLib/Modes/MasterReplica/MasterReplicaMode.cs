using Microsoft.Extensions.Logging;
using RedisLib.Administration;

namespace RedisLib.Modes.MasterReplica;

/// <summary>Implements master-replica mode, in which failover is manual.</summary>
internal sealed class MasterReplicaMode : TopologyMode
{
    public override RedisMode Mode => RedisMode.MasterReplica;

    public override string Name => "master-replica";

    public override IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory) =>
        new MasterReplicaConnection(options, loggerFactory);

    public override ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes) =>
        new MasterReplicaAdministrator(specification, nodes);
}
