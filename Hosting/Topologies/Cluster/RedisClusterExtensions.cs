using RedisTopologies.Hosting.Handles;

namespace Aspire.Hosting;

/// <content>Adds Cluster.</content>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>With fewer masters no majority is left to vote for a replica of a lost one.</summary>
    private const int LowestClusterMasters = 3;

    /// <summary>Adds a Redis Cluster: masters that share the hash slots, each with replicas that take over for it.</summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the topology; its nodes are named <c>{name}-1</c> and so on.</param>
    /// <param name="masters">The number of masters. Three are the fewest that survive the loss of one.</param>
    /// <param name="replicasPerMaster">The number of replicas of each master, at least 0.</param>
    [AspireExport]
    public static IResourceBuilder<RedisClusterResource> AddRedisCluster(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int masters = 3, int replicasPerMaster = 1)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfLessThan(masters, LowestClusterMasters);
        ArgumentOutOfRangeException.ThrowIfNegative(replicasPerMaster);
        return Add(builder, new RedisClusterResource(name, masters, replicasPerMaster));
    }

    /// <summary>Runs an <c>AddRedis</c> resource as a Redis Cluster. Clients must support cluster mode.</summary>
    /// <param name="builder">The resource that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="masters">The number of shards, at least three.</param>
    /// <param name="replicasPerMaster">The number of replicas of each shard.</param>
    /// <returns>The same builder. References to it and calls on it apply to the topology, whether they come before or after.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithCluster(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisClusterResource>>? configure = null,
        int masters = 3,
        int replicasPerMaster = 1) =>
        RedisHandle.Upgrade(builder, (application, name) => application.AddRedisCluster(name, masters, replicasPerMaster), configure);
}
