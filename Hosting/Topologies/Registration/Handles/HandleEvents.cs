using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>
/// Forwards the lifecycle events of a topology to the <see cref="RedisResource"/> that represents it, so that handlers such as
/// <c>OnResourceReady</c> run.
/// </summary>
internal static class HandleEvents
{
    /// <summary>
    /// Subscribes to the events of a topology and republishes them for its <see cref="RedisResource"/>. Must be called after the AppHost
    /// has subscribed its handlers and before the orchestrator subscribes its own.
    /// </summary>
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
            // Throw from a handler that runs before the orchestrator's handlers, which is the only way to skip them.
            // They fail for a resource that isn't in the model.
            eventing.Subscribe<T>(handle, (_, _) => Task.FromException(new EventHandledException()));
            eventing.Subscribe<T>(topology, async (raised, cancellationToken) =>
            {
                try
                {
                    await eventing.PublishAsync(forHandle(raised), cancellationToken).ConfigureAwait(false);
                }
                catch (EventHandledException)
                {
                    // Expected: all of the AppHost's handlers have run, and the orchestrator's handlers were skipped.
                }
            });
        }
    }

    private sealed class EventHandledException : Exception;
}
