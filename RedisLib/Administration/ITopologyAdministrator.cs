namespace RedisLib.Administration;

/// <summary>
/// Forms a topology from running servers, reports its state, and performs failovers. An administrator connects only to the nodes that it
/// was given. Use <see cref="TopologyAdministrator.Create"/> to create an instance.
/// </summary>
public interface ITopologyAdministrator : IAsyncDisposable
{
    /// <summary>Configures the servers as a topology and waits until it is formed and synchronized.</summary>
    /// <remarks>
    /// <para>Depending on the mode, the method waits until every replication link is up, every sentinel knows the master, all replicas, and
    /// all other sentinels, every cluster node reports full slot coverage, or every reachable Raft node is a voter.</para>
    /// <para>It is safe to call on a topology that is fully formed, partially formed, or restarted with existing data. It never moves data
    /// or demotes a master that its peers recognize.</para>
    /// </remarks>
    /// <exception cref="RedisException">A node rejected a step or didn't respond. The message identifies the node and the step.</exception>
    Task FormAsync(CancellationToken cancellationToken);

    /// <summary>Queries every node for its role and state. Unresponsive nodes don't cause an exception.</summary>
    Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Promotes a replica to master and waits until every node has assumed its new role.</summary>
    /// <remarks>
    /// If the current master is reachable, no writes are lost. If it has exited, its unreplicated writes are lost and the result reports
    /// this. In master-replica mode, a master that is unresponsive but still running is not replaced.
    /// </remarks>
    /// <param name="replica">The replica to promote, or <see langword="null"/> to select one automatically.</param>
    /// <param name="cancellationToken">
    /// A token to cancel the wait. A failover that has already started continues, and a canceled call can take a few seconds to return.
    /// </param>
    /// <exception cref="RedisException">No replica is eligible for promotion, or the failover didn't complete.</exception>
    Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken);
}

/// <summary>Represents the result of a failover.</summary>
/// <param name="OldMaster">The master before the failover.</param>
/// <param name="NewMaster">The master after the failover.</param>
/// <param name="MayHaveLostWrites">
/// Whether the new master isn't known to have every write that the old master acknowledged, for example because the old master was down.
/// </param>
public sealed record FailoverResult(RedisEndpoint OldMaster, RedisEndpoint NewMaster, bool MayHaveLostWrites = false);
