using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Publishing;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>
/// Copies the final configuration of each converted <c>AddRedis</c> resource to its topology, after the AppHost's code has finished.
/// </summary>
internal sealed class HandleCompletion(DistributedApplicationModel model, ILoggerFactory loggers)
    : IDistributedApplicationEventingSubscriber
{
    public async Task SubscribeAsync(
        IDistributedApplicationEventing eventing,
        DistributedApplicationExecutionContext executionContext,
        CancellationToken cancellationToken)
    {
        foreach (var topology in model.Resources.OfType<RedisTopologyResource>().ToArray())
        {
            if (topology.Handle is { } handle)
            {
                await CompleteAsync(handle, executionContext, cancellationToken).ConfigureAwait(false);
            }

            AnnotationRules.RejectUnsupported(topology, executionContext);
        }
    }

    /// <summary>Copies the settings, arguments and annotations, and redirects references in the model to the topology.</summary>
    /// <exception cref="DistributedApplicationException">A configuration call has no equivalent on a topology.</exception>
    private async Task CompleteAsync(
        RedisHandle handle, DistributedApplicationExecutionContext context, CancellationToken cancellationToken)
    {
        var (redis, builder, topology) = (handle.Resource, handle.TopologyBuilder, handle.TopologyBuilder.Resource);
        handle.CopySettings();
        var acceptsNewNodes = topology.Publication?.HasOwnServersOnAzure is not null || handle.HasNewPublishChoice;
        await HandleArguments.ApplyAsync(redis, builder, cancellationToken).ConfigureAwait(false);
        await new AnnotationTransfer(redis, handle.Defaults, builder, loggers.CreateLogger(HostingLog.Category))
            .RunAsync(handle.UserAnnotations).ConfigureAwait(false);
        HandleReferences.Redirect(model, redis, topology, context);
        if (handle is { IsReplaced: true, Copied.Data: { } data } && topology.Publication is { Existing: null } && !acceptsNewNodes)
        {
            throw data.NotPublishable(topology.Name);
        }
    }
}
