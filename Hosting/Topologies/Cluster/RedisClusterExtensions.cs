using RedisTopologies.Hosting.Topologies.Registration;

namespace Aspire.Hosting;

/// <summary><content>Contains the methods that add a Redis Cluster.</content></summary>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// The minimum number of masters in a cluster. With fewer, losing one master leaves no majority to elect its replacement.
    /// </summary>
    internal const int MinClusterMasters = 3;

    /// <summary>
    /// Adds a Redis Cluster to the application. The hash slots are divided among the masters, and each master can have replicas for
    /// automatic failover.
    /// </summary>
    /// <param name="builder">The distributed application builder.</param>
    /// <param name="name">The name of the topology. Its nodes are named <c>{name}-1</c>, <c>{name}-2</c> and so on.</param>
    /// <param name="masters">The number of masters. Must be at least 3, the minimum that tolerates the loss of one master.</param>
    /// <param name="replicasPerMaster">The number of replicas for each master. Can be 0.</param>
    [AspireExport]
    public static IResourceBuilder<RedisClusterResource> AddRedisCluster(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int masters = 3, int replicasPerMaster = 1)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return TopologyRegistration.Add(builder, CreateCluster(name, masters, replicasPerMaster));
    }

    /// <summary>Runs an <c>AddRedis</c> resource as a Redis Cluster. Clients must support cluster mode.</summary>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="masters">The number of shards. Must be at least 3.</param>
    /// <param name="replicasPerMaster">The number of replicas in each shard.</param>
    /// <returns>The same builder. All references to it and calls on it, including earlier ones, apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithCluster(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisClusterResource>>? configure = null,
        int masters = 3,
        int replicasPerMaster = 1)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return RedisConversion.Convert(builder, CreateCluster(builder.Resource.Name, masters, replicasPerMaster), configure);
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource locally as a Redis Cluster, with fault injection turned on.
    /// </summary>
    /// <remarks>Unlike <see cref="WithCluster"/>, this method doesn't change what is published.</remarks>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology. It isn't called in publish mode.</param>
    /// <param name="masters">The number of shards. Must be at least 3.</param>
    /// <param name="replicasPerMaster">The number of replicas in each shard.</param>
    /// <returns>The same builder. In run mode, all references to it and calls on it apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> RunAsCluster(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisClusterResource>>? configure = null,
        int masters = 3,
        int replicasPerMaster = 1)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return RedisConversion.RunAs(builder, CreateCluster(builder.Resource.Name, masters, replicasPerMaster), configure);
    }

    private static RedisClusterResource CreateCluster(string name, int masters, int replicasPerMaster)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(masters, MinClusterMasters);
        ArgumentOutOfRangeException.ThrowIfNegative(replicasPerMaster);
        return new(name, masters, replicasPerMaster);
    }
}
