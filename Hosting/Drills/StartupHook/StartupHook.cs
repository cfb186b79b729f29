using System.Diagnostics;
using RedisTopologies.Hosting.StartupHook;

#pragma warning disable MA0047, RCS1110 // The runtime looks for this type in the global namespace.

/// <summary>Reports an app's cache settings, and can make its two-tier caches read from Redis.</summary>
/// <remarks>The hook has no effect on a process that doesn't build a host.</remarks>
internal static class StartupHook
{
    /// <summary>Subscribes to the events of the generic host. The runtime calls this method before <c>Main</c>.</summary>
    public static void Initialize() =>
        Guard.Run(() => _ = DiagnosticListener.AllListeners.Subscribe(new Observer<DiagnosticListener>(Listen)));

    private static void Listen(DiagnosticListener listener)
    {
        if (listener.Name == "Microsoft.Extensions.Hosting")
        {
            _ = listener.Subscribe(new Observer<KeyValuePair<string, object?>>(OnHostEvent));
        }
    }

    private static void OnHostEvent(KeyValuePair<string, object?> hostEvent)
    {
        if (hostEvent is { Key: "HostBuilding", Value: { } builder })
        {
            CacheRegistrations.Intercept(builder);
        }
    }

    private sealed class Observer<T>(Action<T> onNext) : IObserver<T>
    {
        public void OnNext(T value) => Guard.Run(() => onNext(value));

        public void OnError(Exception error)
        {
        }

        public void OnCompleted()
        {
        }
    }
}
