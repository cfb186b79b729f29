using RedisTopologies.Hosting.Publishing;

namespace Aspire.Hosting;

/// <summary>Provides extension methods that control how a topology is published. These methods have no effect in run mode.</summary>
public static class RedisTopologyPublishingExtensions
{
    /// <summary>
    /// Configures the published application to connect to existing servers instead of deploying the topology's nodes. The connection string
    /// is read from the secret parameter <c>{name}-connectionstring</c>.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    [AspireExport]
    public static IResourceBuilder<T> PublishAsConnectionString<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Publication?.UseExisting();
        return builder;
    }

    /// <summary>Publishes the topology's nodes as containers on targets where that isn't the default.</summary>
    /// <remarks>
    /// In Azure, each node becomes a container app with its own file share. Redis Cluster isn't supported there. If the application has a
    /// compute environment, a topology that was added directly, such as with <c>AddRedisSentinel</c>, uses existing servers by default.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    [AspireExport]
    public static IResourceBuilder<T> PublishAsContainer<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource => ChooseOnAzure(builder, hasOwnServers: true);

    /// <summary>
    /// Publishes the topology as an Azure Managed Redis instance when the application is deployed to Azure. This is the default, unless the
    /// topology is a Raft group or the application has a compute environment.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <exception cref="DistributedApplicationException">Azure Managed Redis has no equivalent of the topology.</exception>
    [AspireExport]
    public static IResourceBuilder<T> PublishAsAzureManagedRedis<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        return ICustomPublishing.For(builder.Resource).ManagedRedis is null
            ? throw new DistributedApplicationException(
                $"{builder.Resource.Name}: Azure Managed Redis can't replace a Raft group, because it can lose acknowledged writes. "
                + $"Remove {nameof(PublishAsAzureManagedRedis)} to deploy the Raft nodes, or use WithReplication instead.")
            : ChooseOnAzure(builder, hasOwnServers: false);
    }

    private static IResourceBuilder<T> ChooseOnAzure<T>(IResourceBuilder<T> builder, bool hasOwnServers)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Publication?.UseNew(hasOwnServers);
        return builder;
    }
}
