using RedisTopologies.Hosting.Handles;

namespace Aspire.Hosting;

/// <summary>Converts between a Redis topology and Aspire's <see cref="RedisResource"/>.</summary>
public static class RedisTopologyHandleExtensions
{
    /// <summary>
    /// Returns a <see cref="RedisResource"/> that represents the topology, for APIs that accept only the result of <c>AddRedis</c>. Calls
    /// on it apply to the topology, and its host, port and URI lead to the current primary.
    /// </summary>
    /// <param name="builder">The topology.</param>
    [AspireExport]
    public static IResourceBuilder<RedisResource> AsRedis(this IResourceBuilder<RedisTopologyResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.ApplicationBuilder.CreateResourceBuilder((builder.Resource.Handle ?? RedisHandle.For(builder)).Resource);
    }

    /// <summary>Returns the topology that a <see cref="RedisResource"/> represents, for methods such as <c>AsUser</c>.</summary>
    /// <param name="builder">A resource from <c>WithSentinel</c>, <c>WithReplication</c>, <c>WithCluster</c> or <c>WithRaft</c>.</param>
    /// <exception cref="DistributedApplicationException">The resource isn't a topology.</exception>
    [AspireExport]
    public static IResourceBuilder<RedisTopologyResource> AsTopology(this IResourceBuilder<RedisResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.ApplicationBuilder.CreateResourceBuilder(RedisHandle.TopologyOf(builder.Resource)
            ?? throw new DistributedApplicationException(
                $"{builder.Resource.Name} is a single Redis server. Call WithReplication, WithSentinel, WithCluster or WithRaft first."));
    }
}
