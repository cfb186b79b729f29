using System.Runtime.CompilerServices;

namespace TestServers;

/// <summary>Polls until a condition is true or a timeout expires. Tests use this class for all polling.</summary>
public static class Eventually
{
    /// <summary>The default timeout. It is long enough for a busy build machine and short enough to detect a hung test quickly.</summary>
    public static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The minimum polling interval. The interval grows to 5% of the elapsed time, up to the maximum, so that polling doesn't starve the
    /// servers of CPU.
    /// </summary>
    private const int ShortestPauseMilliseconds = 10;
    private const int LongestPauseMilliseconds = 100;

    /// <summary>Waits until the condition is true.</summary>
    /// <exception cref="TimeoutException">The timeout expired. The message includes the condition's source text.</exception>
    public static Task Is(
        Func<bool> condition, TimeSpan? deadline = null, [CallerArgumentExpression(nameof(condition))] string expression = "") =>
        Is(() => Task.FromResult(condition()), deadline, expression);

    /// <summary>
    /// Waits until an asynchronous condition is true. An attempt that throws or times out counts as false, and the last attempt's exception
    /// is reported if the timeout expires.
    /// </summary>
    /// <inheritdoc cref="Is(Func{bool}, TimeSpan?, string)" path="/exception"/>
    public static async Task Is(
        Func<Task<bool>> condition, TimeSpan? deadline = null, [CallerArgumentExpression(nameof(condition))] string expression = "")
    {
        ArgumentNullException.ThrowIfNull(condition);
        var timeout = deadline ?? DefaultDeadline;
        var start = TimeProvider.System.GetTimestamp();
        Exception? last = null;
        do
        {
            try
            {
                if (await condition().WaitAsync(timeout))
                {
                    return;
                }

                last = null;
            }
            catch (Exception exception)
            {
                last = exception;
            }

            var waited = (int)TimeProvider.System.GetElapsedTime(start).TotalMilliseconds;
            await Task.Delay(Math.Clamp(waited / 20, ShortestPauseMilliseconds, LongestPauseMilliseconds));
        }
        while (TimeProvider.System.GetElapsedTime(start) < timeout);

        throw new TimeoutException($"Timed out after {timeout.TotalSeconds:F1} s waiting for: {expression}", last);
    }
}
