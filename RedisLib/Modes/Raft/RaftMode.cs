using Microsoft.Extensions.Logging;
using RedisLib.Administration;

namespace RedisLib.Modes.Raft;

/// <summary>Implements Raft mode, in which RaftNode servers elect a leader and commit each write on a majority of nodes.</summary>
internal sealed class RaftMode : TopologyMode
{
    public override RedisMode Mode => RedisMode.Raft;

    public override string Name => "raft";

    public override IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory) =>
        new RaftConnection(options, loggerFactory);

    public override ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes) =>
        new RaftAdministrator(specification, nodes);
}
