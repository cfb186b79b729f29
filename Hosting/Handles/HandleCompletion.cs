using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Handles;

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
        var logger = loggers.CreateLogger(HostingLog.Category);
        foreach (var topology in model.Resources.OfType<RedisTopologyResource>().ToArray())
        {
            await (topology.Handle?.CompleteAsync(model, logger, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            AnnotationRules.RejectUnsupported(topology, executionContext);
        }
    }
}
