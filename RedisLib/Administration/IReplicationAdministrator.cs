namespace RedisLib.Administration;

/// <summary>
/// Administers a master and its replicas, which have no automatic failover. <see cref="TopologyAdministrator.Create"/> returns an
/// implementation of this interface for <see cref="RedisMode.MasterReplica"/>.
/// </summary>
internal interface IReplicationAdministrator : ITopologyAdministrator
{
    /// <summary>
    /// Promotes a replica without the cooperation of its master, and makes the other reachable replicas replicate from the promoted node.
    /// </summary>
    /// <remarks>
    /// The old master is not modified. If it's still running, it remains a second master and accepts writes until it's demoted with
    /// <see cref="DemoteAsync"/>. The new master has neither those writes nor any earlier writes that weren't replicated to it.
    /// </remarks>
    /// <param name="replica">
    /// The replica to promote, even if it's behind the others, or <see langword="null"/> to promote the most up-to-date eligible replica.
    /// </param>
    /// <param name="cancellationToken">A token to cancel the wait. A promotion that has already started is completed first.</param>
    /// <exception cref="RedisException">No replica is eligible for promotion, or the replica didn't accept the promotion.</exception>
    Task<FailoverResult> ForceFailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken);

    /// <summary>
    /// Makes a second master a replica of the current master and waits until it's synchronized. This permanently discards all data that
    /// only the second master has.
    /// </summary>
    /// <param name="node">The node to demote. If it's already a replica of the master, the method only waits for synchronization.</param>
    /// <param name="cancellationToken">A token to cancel the wait. A synchronization that has already started continues.</param>
    /// <exception cref="RedisException">
    /// The node is the current master, the node or the master isn't responding, or the node didn't synchronize in time.
    /// </exception>
    Task DemoteAsync(RedisEndpoint node, CancellationToken cancellationToken);
}
