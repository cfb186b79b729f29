using System.Runtime.CompilerServices;

namespace TestServers;

/// <summary>The one place where tests poll: waits for a condition, with a deadline.</summary>
public static class Eventually
{
    /// <summary>Long enough for a loaded build machine, short enough that a hanging test is noticed.</summary>
    public static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(15);

    /// <summary>The pause is a twentieth of the wait so far, within these bounds: polls take the processor from the servers.</summary>
    private const int ShortestPauseMilliseconds = 10;
    private const int LongestPauseMilliseconds = 100;

    /// <summary>Waits until the condition holds.</summary>
    /// <exception cref="TimeoutException">It does not hold by the deadline; the message has its source text.</exception>
    public static Task Is(
        Func<bool> condition, TimeSpan? deadline = null, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Is(() => Task.FromResult(condition()), deadline, what);

    /// <summary>Waits until the condition holds. An exception that it throws counts as no, and is told when time is up, as that it takes longer than all may.</summary>
    /// <inheritdoc cref="Is(Func{bool}, TimeSpan?, string)" path="/exception"/>
    public static async Task Is(
        Func<Task<bool>> condition, TimeSpan? deadline = null, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        ArgumentNullException.ThrowIfNull(condition);
        var patience = deadline ?? DefaultDeadline;
        var start = TimeProvider.System.GetTimestamp();
        Exception? last = null;
        do
        {
            try
            {
                if (await condition().WaitAsync(patience))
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
        while (TimeProvider.System.GetElapsedTime(start) < patience);

        throw new TimeoutException($"After {patience.TotalSeconds:F1} s it still does not hold: {what}", last);
    }
}
