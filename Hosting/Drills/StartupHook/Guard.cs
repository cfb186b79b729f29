namespace RedisTopologies.Hosting.StartupHook;

/// <summary>Keeps the hook's failures, such as those caused by an unsupported version of a library, from reaching the app.</summary>
internal static class Guard
{
    private static int _hasWarned;

    /// <summary>Runs an action and catches its exceptions. Only the first one is logged, because an action can run per request.</summary>
    public static void Run(Action action)
    {
        try
        {
            action();
        }
        catch (Exception failure)
        {
            if (Interlocked.Exchange(ref _hasWarned, 1) == 0)
            {
                Console.Error.WriteLine(
                    $"The drill couldn't read a cache's settings or disable its memory tier ({failure.GetType().Name}).");
            }
        }
    }
}
