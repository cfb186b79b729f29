using RedisTopologies.Hosting.Topologies.Registration;

namespace Aspire.Hosting;

/// <summary><content>Contains the methods that add a Redis Sentinel topology.</content></summary>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds a Redis Sentinel topology to the application: a master, its replicas, and sentinels that promote a replica when the master
    /// fails.
    /// </summary>
    /// <param name="builder">The distributed application builder.</param>
    /// <param name="name">The name of the topology. Its nodes are named <c>{name}-1</c>, <c>{name}-sentinel-1</c> and so on.</param>
    /// <param name="replicas">The number of replicas. Must be at least 1.</param>
    /// <param name="sentinels">The number of sentinels. Must be at least 1. At least three are needed to tolerate the loss of one.</param>
    [AspireExport]
    public static IResourceBuilder<RedisSentinelResource> AddRedisSentinel(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int replicas = 2, int sentinels = 3)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return TopologyRegistration.Add(builder, CreateSentinel(name, replicas, sentinels));
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource as a master with replicas, and adds sentinels that promote a replica when the master fails.
    /// </summary>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="replicas">The number of replicas.</param>
    /// <param name="sentinels">The number of sentinels. At least three are needed to tolerate the loss of one.</param>
    /// <returns>The same builder. All references to it and calls on it, including earlier ones, apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithSentinel(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisSentinelResource>>? configure = null,
        int replicas = 2,
        int sentinels = 3)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return RedisConversion.Convert(builder, CreateSentinel(builder.Resource.Name, replicas, sentinels), configure);
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource locally as a master with replicas and sentinels, with fault injection turned on.
    /// </summary>
    /// <remarks>Unlike <see cref="WithSentinel"/>, this method doesn't change what is published.</remarks>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology. It isn't called in publish mode.</param>
    /// <param name="replicas">The number of replicas. Must be at least 1.</param>
    /// <param name="sentinels">The number of sentinels. At least three are needed to tolerate the loss of one.</param>
    /// <returns>The same builder. In run mode, all references to it and calls on it apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> RunAsSentinel(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisSentinelResource>>? configure = null,
        int replicas = 2,
        int sentinels = 3)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return RedisConversion.RunAs(builder, CreateSentinel(builder.Resource.Name, replicas, sentinels), configure);
    }

    private static RedisSentinelResource CreateSentinel(string name, int replicas, int sentinels)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(replicas);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(sentinels);
        return new(name, replicas, sentinels);
    }
}
