using RedisTopologies.Hosting.Publishing;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for assigning topologies to compute environments.</summary>
public static class RedisTopologyEnvironmentExtensions
{
    /// <summary>
    /// Selects the compute environment that runs the topology's nodes when the application has more than one environment.
    /// </summary>
    /// <remarks>
    /// This method doesn't control whether the nodes are published; see <see cref="RedisTopologyPublishingExtensions.PublishAsContainer"/>.
    /// It has no effect in run mode.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="environment">The compute environment. Apps that reference the topology must run in the same environment.</param>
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
