using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Finalizes how a topology is published. This is an eventing subscriber because subscribers run after the AppHost has built the model and
/// before compute environments read it.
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
            if (topology.Publication!.ExistingServersReason is { } reason)
            {
                HostingLog.ExistingServersKept(logger, topology.Name, reason);
            }
        }

        return Task.CompletedTask;
    }
}
