namespace RedisTopologies.Testing.InProcess;

/// <summary>Provides helpers that wait for in-process servers, with a timeout measured by the system clock.</summary>
internal static class ServerWait
{
    /// <summary>The timeout for each wait. It allows for several elections on a busy machine while still detecting a hung test.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The polling interval. Polling more often would take CPU time away from the servers.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Polls until a condition is true.</summary>
    /// <exception cref="TimeoutException">The condition isn't met within <see cref="Timeout"/>.</exception>
    public static async Task UntilAsync(Func<Task<bool>> condition, string message, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!await condition().ConfigureAwait(false))
        {
            if (TimeProvider.System.GetElapsedTime(start) > Timeout)
            {
                throw CreateTimeoutException(message);
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits for a task to complete and returns its result.</summary>
    /// <exception cref="TimeoutException">The task doesn't complete within <see cref="Timeout"/>.</exception>
    public static async Task<T> ForAsync<T>(Task<T> task, string message)
    {
        try
        {
            return await task.WaitAsync(Timeout).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw CreateTimeoutException(message);
        }
    }

    private static TimeoutException CreateTimeoutException(string message) => new($"Timed out after {Timeout.TotalSeconds} s: {message}");
}
