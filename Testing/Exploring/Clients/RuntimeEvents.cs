using System.Diagnostics.Tracing;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Receives the runtime's events for work items and timers. Each event arrives on the thread that causes it.</summary>
internal sealed class RuntimeEvents : EventListener
{
    private const EventKeywords ThreadTransferKeyword = (EventKeywords)16;
    private const int TimerKind = 1;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Diagnostics.Eventing.FrameworkEventSource")
        {
            EnableEvents(eventSource, EventLevel.Verbose, ThreadTransferKeyword);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        switch (eventData)
        {
            case { EventName: "ThreadPoolEnqueueWork", Payload: [long id] }:
                PoolWork.OnQueued(id);
                break;
            case { EventName: "ThreadPoolDequeueWork", Payload: [long id] }:
                PoolWork.OnStarting(id);
                break;
            case { EventName: "ThreadTransferSend", Payload: [long id, TimerKind, _, _, int dueTime and >= 0, Timeout.Infinite or 0] }:
                Actor.Current?.RealTimers.OnStarted(id, TimeSpan.FromMilliseconds(dueTime));
                break;
            case { EventName: "ThreadTransferReceive", Payload: [long id, TimerKind, _] }:
                foreach (var actor in Actor.Racing)
                {
                    actor.RealTimers.OnFired(id, actor.Proxy.Pool);
                }

                break;
        }
    }
}
