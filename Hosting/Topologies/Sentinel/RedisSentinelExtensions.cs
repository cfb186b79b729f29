using RedisTopologies.Hosting.Handles;

namespace Aspire.Hosting;

/// <content>Adds Sentinel.</content>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>Adds a master with replicas and sentinels, which promote a replica when the master is gone.</summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the topology; its nodes are named <c>{name}-1</c> and <c>{name}-sentinel-1</c> and so on.</param>
    /// <param name="replicas">The number of replicas, at least 1.</param>
    /// <param name="sentinels">The number of sentinels, at least 1. Three are the fewest that survive the loss of one.</param>
    [AspireExport]
    public static IResourceBuilder<RedisSentinelResource> AddRedisSentinel(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int replicas = 2, int sentinels = 3)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(replicas);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(sentinels);
        return Add(builder, new RedisSentinelResource(name, replicas, sentinels));
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource as a primary with replicas, and sentinels that promote a replica when the primary fails.
    /// </summary>
    /// <param name="builder">The resource that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="replicas">The number of replicas.</param>
    /// <param name="sentinels">The number of sentinels. At least three are needed to tolerate the loss of one.</param>
    /// <returns>The same builder. References to it and calls on it apply to the topology, whether they come before or after.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithSentinel(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisSentinelResource>>? configure = null,
        int replicas = 2,
        int sentinels = 3) =>
        RedisHandle.Upgrade(builder, (application, name) => application.AddRedisSentinel(name, replicas, sentinels), configure);
}
