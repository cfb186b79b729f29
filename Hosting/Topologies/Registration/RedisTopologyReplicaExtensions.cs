using RedisTopologies.Hosting.Model.Configuration;

namespace Aspire.Hosting;

/// <summary>Provides extension methods that control which writes a Redis topology can lose in a failover.</summary>
public static class RedisTopologyReplicaExtensions
{
    /// <summary>
    /// Makes each master reject writes with <c>NOREPLICAS</c> while too few replicas are in contact with it (<c>min-replicas-to-write</c>).
    /// </summary>
    /// <remarks>
    /// This limits how long a partitioned master accepts writes that a failover will discard, but it doesn't prevent that loss. If all
    /// replicas of a master are required, writes are rejected while any one node is down, including after a failover.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="replicas">The number of replicas that each master requires, or 0 to require none.</param>
    /// <param name="maxLag">
    /// The time without an acknowledgment after which a replica no longer counts, in whole seconds. Defaults to 2 seconds. With 1 second,
    /// a healthy master occasionally rejects writes, because replicas acknowledge only about once a second.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="replicas"/> is negative, or <paramref name="maxLag"/> isn't a positive whole number of seconds.
    /// </exception>
    /// <exception cref="DistributedApplicationException">
    /// Each master has fewer replicas than required, or the topology is a single server or a Raft group.
    /// </exception>
    [AspireExport]
    public static IResourceBuilder<T> WithMinReplicasToWrite<T>(this IResourceBuilder<T> builder, int replicas = 1, TimeSpan? maxLag = null)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegative(replicas);
        if (maxLag is { } lag && (lag.TotalSeconds is < 1 or > int.MaxValue || lag.Ticks % TimeSpan.TicksPerSecond != 0))
        {
            throw new ArgumentOutOfRangeException(nameof(maxLag), lag, "The lag must be a whole number of seconds, and at least 1 second.");
        }

        if (MinReplicas.GetError(replicas, builder.Resource.AsyncReplicasPerMaster) is { } error)
        {
            throw new DistributedApplicationException($"{builder.Resource.Name}: {nameof(WithMinReplicasToWrite)} can't be used: {error}.");
        }

        return RedisTopologySettingsExtensions.Change(builder, settings =>
        {
            settings.MinReplicasToWrite = replicas;
            settings.MinReplicasMaxLagSeconds = (int?)maxLag?.TotalSeconds ?? settings.MinReplicasMaxLagSeconds;
        });
    }

    /// <summary>
    /// Makes a topology that can't prove which copy of its data is the newest promote the best reachable copy after a wait. The writes that
    /// this copy lacks are lost.
    /// </summary>
    /// <remarks>
    /// By default, such a topology stays unavailable until the node that it's waiting for returns, or until an operator promotes another
    /// node. Use this method for data that can be recreated, such as a cache. It doesn't delay the automatic failover after a crash.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="wait">How long to wait for the node that may have the newest data.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="wait"/> is less than 1 millisecond, or more than <see cref="int.MaxValue"/> milliseconds.
    /// </exception>
    /// <exception cref="DistributedApplicationException">The topology is a Raft group.</exception>
    [AspireExport]
    public static IResourceBuilder<T> WithAvailabilityAfter<T>(this IResourceBuilder<T> builder, TimeSpan wait)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfLessThan(wait, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(wait, TimeSpan.FromMilliseconds(int.MaxValue));
        return builder.Resource.AvailabilityError is { } error
            ? throw new DistributedApplicationException($"{builder.Resource.Name}: {nameof(WithAvailabilityAfter)} can't be used: {error}.")
            : RedisTopologySettingsExtensions.Change(builder, settings => settings.AvailabilityAfter = wait);
    }
}
