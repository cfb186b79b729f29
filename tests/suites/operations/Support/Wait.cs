using System.Diagnostics;

namespace Operations.Support;

/// <summary>Waits for a condition, or for the duration of a fault.</summary>
internal static class Wait
{
    /// <summary>The default polling interval, which leaves most of the CPU time to the servers.</summary>
    private const int IntervalMilliseconds = 50;

    private static readonly long Start = Stopwatch.GetTimestamp();

    /// <summary>Gets the time since this process started.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(Start);

    public static Task ForAsync(TimeSpan duration) => Task.Delay(duration);

    public static Task<bool> UntilAsync(Func<bool> condition, TimeSpan timeout, int intervalMilliseconds = IntervalMilliseconds) =>
        UntilAsync(() => Task.FromResult(condition()), timeout, intervalMilliseconds);

    /// <summary>Polls a condition, and returns false if it's still false after the timeout.</summary>
    public static async Task<bool> UntilAsync(Func<Task<bool>> condition, TimeSpan timeout, int intervalMilliseconds = IntervalMilliseconds)
    {
        var deadline = Now + timeout;
        while (!await condition())
        {
            if (Now > deadline)
            {
                return false;
            }

            await Task.Delay(intervalMilliseconds);
        }

        return true;
    }

    /// <summary>Polls until a check returns null.</summary>
    /// <exception cref="TimeoutException">The check still returns a reason after the timeout.</exception>
    public static async Task UntilNoErrorAsync(Func<Task<string?>> check, TimeSpan timeout, int intervalMilliseconds = 200)
    {
        string? error = null;
        if (!await UntilAsync(async () => (error = await check()) is null, timeout, intervalMilliseconds))
        {
            throw new TimeoutException($"after {timeout.TotalSeconds:F0} s, {error}");
        }
    }
}
