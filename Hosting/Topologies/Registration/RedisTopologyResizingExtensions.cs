using RedisTopologies.Hosting.Model.Configuration;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for resizing a Redis topology while it's running.</summary>
public static class RedisTopologyResizingExtensions
{
    /// <summary>
    /// Declares data nodes that don't start with the application. The <c>add-replica</c> and <c>add-shard</c> commands start them and add
    /// them to the topology.
    /// </summary>
    /// <remarks>
    /// Spare nodes must be declared because Aspire can't add resources after startup. A shard needs one spare for its master and one for
    /// each replica. Spare nodes aren't published.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="count">The number of spare nodes, up to 100.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="count"/> is negative or too large.</exception>
    /// <exception cref="DistributedApplicationException">The resource is a single server.</exception>
    [AspireExport]
    public static IResourceBuilder<T> WithSpareNodes<T>(this IResourceBuilder<T> builder, int count)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, TopologySettings.MaxSpareNodes);
        return builder.Resource.IsResizable || count == 0
            ? RedisTopologySettingsExtensions.Change(builder, settings => settings.SpareNodes = count)
            : throw new DistributedApplicationException(
                $"{builder.Resource.Name} is a single server, so it can't have spare nodes. "
                + "Use WithReplication(replicas: 0) instead.");
    }
}
