namespace RedisLib.Administration;

/// <summary>
/// Replaces a master that is down, even if that loses writes. <see cref="TopologyAdministrator.Create"/> returns an implementation of this
/// interface for <see cref="RedisMode.Cluster"/>.
/// </summary>
internal interface IRecoveryAdministrator : ITopologyAdministrator
{
    /// <summary>Promotes a replica without checking how current it is. The writes that it lacks are permanently lost.</summary>
    /// <param name="replica">The replica to promote. If an automatic failover promotes another first, the result names it.</param>
    /// <param name="cancellationToken">A token to cancel the wait. A promotion that has already started continues.</param>
    /// <exception cref="RedisException">The node isn't a replica, or the promotion didn't complete.</exception>
    Task<FailoverResult> PromoteAsync(RedisEndpoint replica, CancellationToken cancellationToken);
}
