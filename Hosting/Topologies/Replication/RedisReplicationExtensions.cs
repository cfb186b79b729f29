using RedisTopologies.Hosting.Topologies.Registration;

namespace Aspire.Hosting;

/// <summary><content>Contains the methods that add a master-replica topology.</content></summary>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds a Redis master with replicas to the application. Failover is manual: a replica is promoted only by an operator or by the
    /// <c>fail-over</c> command.
    /// </summary>
    /// <param name="builder">The distributed application builder.</param>
    /// <param name="name">The name of the topology. Its nodes are named <c>{name}-1</c>, <c>{name}-2</c> and so on.</param>
    /// <param name="replicas">The number of replicas. Can be 0.</param>
    [AspireExport]
    public static IResourceBuilder<RedisReplicationResource> AddRedisReplication(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int replicas = 2)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return TopologyRegistration.Add(builder, CreateReplication(name, replicas));
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource as a master with replicas. Failover is manual: use the <c>fail-over</c> command to promote a
    /// replica.
    /// </summary>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="replicas">The number of replicas.</param>
    /// <returns>The same builder. All references to it and calls on it, including earlier ones, apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithReplication(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisReplicationResource>>? configure = null,
        int replicas = 2)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return RedisConversion.Convert(builder, CreateReplication(builder.Resource.Name, replicas), configure);
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource locally as a master with replicas, with fault injection turned on.
    /// </summary>
    /// <remarks>Unlike <see cref="WithReplication"/>, this method doesn't change what is published.</remarks>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology. It isn't called in publish mode.</param>
    /// <param name="replicas">The number of replicas. Can be 0.</param>
    /// <returns>The same builder. In run mode, all references to it and calls on it apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> RunAsReplication(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisReplicationResource>>? configure = null,
        int replicas = 2)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return RedisConversion.RunAs(builder, CreateReplication(builder.Resource.Name, replicas), configure);
    }

    private static RedisReplicationResource CreateReplication(string name, int replicas)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(replicas);
        return new(name, replicas);
    }
}
