namespace RedisTopologies.Resilience;

/// <summary>Starts background work.</summary>
internal static class Background
{
    /// <summary>Starts work without the caller's execution context, so that it doesn't join a request's trace or keep it alive.</summary>
    public static void Run(Func<Task> work) => ThreadPool.UnsafeQueueUserWorkItem(static start => _ = start(), work, preferLocal: false);
}
