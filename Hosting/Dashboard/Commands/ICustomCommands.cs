using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Implemented by a topology resource whose dashboard commands differ from the defaults.</summary>
internal interface ICustomCommands
{
    /// <summary>Gets the command that displays the status reported by each node.</summary>
    NodeTable NodeTable => ReplicationTable.Instance;

    /// <summary>Gets the name and display text of the topology's failover command.</summary>
    FailoverCommand Failover => FailoverCommand.Default;

    /// <summary>
    /// Gets a function that makes a server partition itself from its peers (true) or reconnect (false), for use without the fault relay.
    /// The value is null if the servers can't do that.
    /// </summary>
    Func<RunningTopology, IRedisNodeResource, bool, CancellationToken, Task<ExecuteCommandResult>>? SelfPartition => null;

    /// <summary>Returns the topology's implementation, or the defaults if it has none.</summary>
    static ICustomCommands For(RedisTopologyResource topology) => topology as ICustomCommands ?? new Defaults();

    /// <summary>Adds the commands that are specific to this type of topology.</summary>
    void AddCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
    }

    /// <summary>Adds the node commands that are specific to this type of topology.</summary>
    void AddNodeCommands(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology)
    {
    }

    private sealed class Defaults : ICustomCommands;
}
