using RedisTopologies.Hosting.Handles;

namespace Aspire.Hosting;

/// <content>Adds replication.</content>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>Adds a master with replicas. Only an operator, or the command <c>fail-over</c>, promotes a replica.</summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the topology; its nodes are named <c>{name}-1</c> and so on.</param>
    /// <param name="replicas">The number of replicas, at least 0.</param>
    [AspireExport]
    public static IResourceBuilder<RedisReplicationResource> AddRedisReplication(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int replicas = 2)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegative(replicas);
        return Add(builder, new RedisReplicationResource(name, replicas));
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource as a primary with replicas. Only the <c>fail-over</c> command promotes a replica.
    /// </summary>
    /// <param name="builder">The resource that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="replicas">The number of replicas.</param>
    /// <returns>The same builder. References to it and calls on it apply to the topology, whether they come before or after.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithReplication(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisReplicationResource>>? configure = null,
        int replicas = 2) =>
        RedisHandle.Upgrade(builder, (application, name) => application.AddRedisReplication(name, replicas), configure);
}
