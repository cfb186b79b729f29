using Microsoft.Extensions.Logging;
using RedisLib.Administration;

namespace RedisLib.Modes.Raft;

/// <summary>RaftNode servers that agree on every write by majority and elect a leader.</summary>
internal sealed class RaftMode : TopologyMode
{
    public override RedisMode Mode => RedisMode.Raft;

    public override string Name => "raft";

    /// <summary>The leader: a follower has to ask it before it answers a read.</summary>
    public override ReadPreference DefaultReadFrom => ReadPreference.Master;

    public override IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory) =>
        new RaftConnection(options, loggerFactory);

    public override ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes) =>
        new RaftAdministrator(specification, nodes);
}
