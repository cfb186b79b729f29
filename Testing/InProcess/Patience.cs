namespace RedisTopologies.Testing.InProcess;

/// <summary>Provides helpers that wait for in-process servers, with a timeout measured by the system clock.</summary>
internal static class Patience
{
    /// <summary>The timeout for each wait. It allows for several elections on a busy machine while still detecting a hung test.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>The polling interval. Polling more often would take CPU time away from the servers.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Polls until a condition is true.</summary>
    /// <exception cref="TimeoutException">The condition isn't met within <see cref="Limit"/>.</exception>
    public static async Task UntilAsync(Func<Task<bool>> condition, string problem, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!await condition().ConfigureAwait(false))
        {
            if (TimeProvider.System.GetElapsedTime(start) > Limit)
            {
                throw Late(problem);
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits for a task to complete and returns its result.</summary>
    /// <exception cref="TimeoutException">The task doesn't complete within <see cref="Limit"/>.</exception>
    public static async Task<T> ForAsync<T>(Task<T> task, string problem)
    {
        try
        {
            return await task.WaitAsync(Limit).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw Late(problem);
        }
    }

    private static TimeoutException Late(string problem) => new($"Timed out after {Limit.TotalSeconds} s: {problem}");
}
