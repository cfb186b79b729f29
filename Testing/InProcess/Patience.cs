namespace RedisTopologies.Testing.InProcess;

/// <summary>Waits for servers in this process, by the machine's clock.</summary>
internal static class Patience
{
    /// <summary>Long enough for several elections on a busy machine, short enough that a hanging test is noticed.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>The pause between two looks, each of which takes the processor from the servers.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Waits until a condition holds.</summary>
    /// <exception cref="TimeoutException">The condition does not hold within <see cref="Limit"/>.</exception>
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

    /// <summary>Waits for the result of a task.</summary>
    /// <exception cref="TimeoutException">The task does not end within <see cref="Limit"/>.</exception>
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

    private static TimeoutException Late(string problem) => new($"After {Limit.TotalSeconds} s {problem}");
}
