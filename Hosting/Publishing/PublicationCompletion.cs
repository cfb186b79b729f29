using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Completes the publication of one topology. Subscribers run after the AppHost's last call and before compute environments read the model.
/// </summary>
internal sealed class PublicationCompletion(IDistributedApplicationBuilder builder, RedisTopologyResource topology, ILoggerFactory loggers)
    : IDistributedApplicationEventingSubscriber
{
    public Task SubscribeAsync(
        IDistributedApplicationEventing eventing,
        DistributedApplicationExecutionContext executionContext,
        CancellationToken cancellationToken)
    {
        if (builder.Resources.Contains(topology))
        {
            var logger = loggers.CreateLogger(HostingLog.Category);
            topology.Publication!.Complete(new PublicationLog(logger, PublishingTargets.Environment));
            if (topology.Publication.ReasonOfExisting is { } reason)
            {
                HostingLog.ExistingServersKept(logger, topology.Name, reason);
            }
        }

        return Task.CompletedTask;
    }
}
