namespace RedisLib.Administration;

/// <summary>
/// Administers a Redis Cluster, whose hash slots can move between shards while it's running.
/// <see cref="TopologyAdministrator.Create"/> returns an implementation of this interface for <see cref="RedisMode.Cluster"/>.
/// </summary>
public interface IClusterAdministrator : IResizableAdministrator
{
    /// <summary>
    /// Divides the hash slots evenly among a number of masters, and makes the other data nodes their replicas. New data nodes are joined to
    /// the cluster first.
    /// </summary>
    /// <remarks>
    /// Every step is derived from the current state of the nodes. To continue after an interruption, call the method again with the same
    /// arguments. Slots move atomically on Redis 8.4 or later and on Valkey 9 or later, and with <c>MIGRATE</c> on other servers.
    /// Function libraries are copied with the slots. While slots move, their targets don't evict keys.
    /// </remarks>
    /// <param name="masters">The number of shards.</param>
    /// <param name="leaving">The data nodes that must end up without slots, so that they can be stopped.</param>
    /// <param name="progress">Receives the progress, possibly on several threads.</param>
    /// <param name="cancellationToken">A token to stop moving slots. The slots that have already moved stay where they are.</param>
    /// <exception cref="RedisException">
    /// The cluster made no progress for a minute, or the move can't finish. In the second case, the slots have been moved back as far as
    /// possible, and <see cref="RedisAdministrationException.IsPermanent"/> is <see langword="true"/>.
    /// </exception>
    Task ReshardAsync(
        int masters, IReadOnlyCollection<RedisEndpoint> leaving, IProgress<ReshardProgress>? progress, CancellationToken cancellationToken);

    /// <summary>Checks the memory, commands, and function libraries that <see cref="ReshardAsync"/> needs. Nothing is changed.</summary>
    /// <param name="masters">The number of shards.</param>
    /// <param name="leaving">The data nodes that must end up without slots.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="RedisException">Too few nodes would remain, or the move couldn't finish.</exception>
    Task ValidateReshardAsync(int masters, IReadOnlyCollection<RedisEndpoint> leaving, CancellationToken cancellationToken);
}
