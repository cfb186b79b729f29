using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Hosting.Handles;

/// <summary>Raises the events of a topology for its handle too, so that handlers such as <c>OnResourceReady</c> run.</summary>
internal static class HandleEvents
{
    /// <summary>Must be called after the AppHost has subscribed its handlers and before the orchestrator subscribes its own.</summary>
    public static void Forward(IDistributedApplicationEventing eventing, RedisTopologyResource topology, RedisResource handle)
    {
        Forward<InitializeResourceEvent>(
            e => new(handle, e.Eventing, e.Services.GetRequiredService<ResourceLoggerService>(), e.Notifications, e.Services));
        Forward<ResourceEndpointsAllocatedEvent>(e => new(handle, e.Services));
        Forward<ConnectionStringAvailableEvent>(e => new(handle, e.Services));
        Forward<ResourceReadyEvent>(e => new(handle, e.Services));
        Forward<BeforeResourceStartedEvent>(e => new(handle, e.Services));
        Forward<ResourceStoppedEvent>(e => new(handle, e.Services, e.ResourceEvent));

        void Forward<T>(Func<T, T> forHandle)
            where T : IDistributedApplicationResourceEvent
        {
            // The orchestrator's handlers throw for a resource that isn't in the model. Only an exception stops an event before them.
            eventing.Subscribe<T>(handle, (_, _) => Task.FromException(new EventHandledException()));
            eventing.Subscribe<T>(topology, async (raised, cancellationToken) =>
            {
                try
                {
                    await eventing.PublishAsync(forHandle(raised), cancellationToken).ConfigureAwait(false);
                }
                catch (EventHandledException)
                {
                    // All of the AppHost's handlers have run.
                }
            });
        }
    }

    private sealed class EventHandledException : Exception;
}
