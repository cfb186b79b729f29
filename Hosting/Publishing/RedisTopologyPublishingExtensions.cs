namespace Aspire.Hosting;

/// <summary>Chooses what a topology becomes when the application is published. Running the application is not changed by it.</summary>
public static class RedisTopologyPublishingExtensions
{
    /// <summary>
    /// Publishes no servers for the topology: the application uses existing ones, whose connection string it asks for through the secret
    /// parameter <c>{name}-connectionstring</c>.
    /// </summary>
    /// <param name="builder">The topology.</param>
    [AspireExport]
    public static IResourceBuilder<T> PublishAsConnectionString<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Publication?.UseExisting();
        return builder;
    }

    /// <summary>
    /// Publishes the topology's own nodes where that isn't the default: to Azure, as a container app with a file share for each node, and
    /// to a compute environment, where the <c>AddRedisX</c> methods otherwise ask for a connection string. A cluster can't run in Azure.
    /// </summary>
    /// <param name="builder">The topology.</param>
    [AspireExport]
    public static IResourceBuilder<T> PublishAsContainer<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource => ChooseOnAzure(builder, hasOwnServers: true);

    /// <summary>
    /// Publishes an Azure Managed Redis in place of the servers when the application goes to Azure. That is the default of every topology
    /// that one can stand for: all but Raft groups.
    /// </summary>
    /// <param name="builder">The topology.</param>
    /// <exception cref="DistributedApplicationException">No managed Redis does what the topology does.</exception>
    [AspireExport]
    public static IResourceBuilder<T> PublishAsAzureManagedRedis<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Resource.ManagedRedis is null
            ? throw new DistributedApplicationException(
                $"{builder.Resource.Name}: no managed Redis keeps every acknowledged write as a Raft group does. "
                + $"Leave out {nameof(PublishAsAzureManagedRedis)} for servers of its own, or take AddRedisReplication.")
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
