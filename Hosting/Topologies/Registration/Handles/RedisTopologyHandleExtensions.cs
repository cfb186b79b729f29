using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for converting between a Redis topology and Aspire's <see cref="RedisResource"/>.</summary>
public static class RedisTopologyHandleExtensions
{
    /// <summary>
    /// Gets a <see cref="RedisResource"/> that represents the topology, for use with APIs that accept only the result of <c>AddRedis</c>.
    /// </summary>
    /// <remarks>
    /// Configuration calls on the returned builder apply to the topology. In run mode, its host, port and URI connect to the current
    /// primary, or to the first node of a cluster.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <returns>A resource builder for the <see cref="RedisResource"/>.</returns>
    [AspireExport]
    public static IResourceBuilder<RedisResource> AsRedis(this IResourceBuilder<RedisTopologyResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var handle = builder.Resource.Handle ?? CreateHandle(builder);
        return builder.ApplicationBuilder.CreateResourceBuilder(handle.Resource);
    }

    /// <summary>
    /// Gets the topology that a <see cref="RedisResource"/> represents, for use with topology methods such as <c>AsUser</c>.
    /// </summary>
    /// <remarks>
    /// A method such as <c>RunAsSentinel</c> creates no topology in publish mode. Configure that topology in the method's callback instead.
    /// </remarks>
    /// <param name="builder">A resource builder returned by a method such as <c>WithSentinel</c> or <c>RunAsSentinel</c>.</param>
    /// <returns>A resource builder for the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource doesn't represent a topology.</exception>
    [AspireExport]
    public static IResourceBuilder<RedisTopologyResource> AsTopology(this IResourceBuilder<RedisResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.ApplicationBuilder.CreateResourceBuilder(RedisHandle.GetTopology(builder.Resource)
            ?? throw new DistributedApplicationException(LocalTopologies.Contains(builder.Resource)
                ? $"{builder.Resource.Name} is published as a single Redis server, because the RunAs methods apply only in run mode. "
                    + "Configure the topology in the callback of the RunAs method, or call AsTopology only if "
                    + "builder.ExecutionContext.IsRunMode is true."
                : $"{builder.Resource.Name} is a single Redis server. First call RunAsReplication, RunAsSentinel, RunAsCluster, "
                    + "RunAsRaft, WithReplication, WithSentinel, WithCluster or WithRaft."));
    }

    /// <summary>
    /// Creates a <see cref="RedisResource"/> handle for a topology that was added directly rather than converted from <c>AddRedis</c>.
    /// </summary>
    private static RedisHandle CreateHandle(IResourceBuilder<RedisTopologyResource> topology)
    {
        // Call AddRedis, because persistence and module settings can't be read from a resource that it didn't create.
        // Temporarily remove the topology from the model so that AddRedis can use its name.
        var resources = topology.ApplicationBuilder.Resources;
        var index = resources.IndexOf(topology.Resource);
        resources.RemoveAt(index);
        var password = topology.Resource.PasswordParameter ?? new ParameterResource("none", _ => string.Empty);
        var redis = topology.ApplicationBuilder.AddRedis(
            topology.Resource.Name, password: topology.ApplicationBuilder.CreateResourceBuilder(password));
        resources.Remove(redis.Resource);
        resources.Insert(index, topology.Resource);

        var handle = new RedisHandle(redis, topology, RedisDefaults.Read(redis.Resource), isReplaced: false);
        topology.Resource.Link = handle;
        handle.SharePassword();
        return handle;
    }
}
