namespace Aspire.Hosting;

/// <summary>Assigns topologies to compute environments.</summary>
public static class RedisTopologyEnvironmentExtensions
{
    /// <summary>
    /// Selects the compute environment that runs the nodes when the application has several. This method doesn't decide whether nodes are
    /// published; see <see cref="RedisTopologyPublishingExtensions.PublishAsContainer"/>. It has no effect in run mode.
    /// </summary>
    /// <param name="builder">The topology.</param>
    /// <param name="environment">The environment. Apps that reference the topology must run in the same one.</param>
    [AspireExportIgnore(Reason = "Aspire exports a method with this name. Call it on the result of asRedis().")]
    public static IResourceBuilder<T> WithComputeEnvironment<T>(
        this IResourceBuilder<T> builder, IResourceBuilder<IComputeEnvironmentResource> environment)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(environment);
        builder.Resource.Publication?.Environment = environment.Resource;
        return builder;
    }
}
