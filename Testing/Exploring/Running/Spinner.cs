using System.Diagnostics;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Lets the scheduler yield instead of blocking, because most replies are handled faster than a thread can wake up.</summary>
internal static class Spinner
{
    /// <summary>The time for which a wait yields. A single yield that takes longer indicates a busy machine.</summary>
    private static readonly TimeSpan SpinTime = TimeSpan.FromMilliseconds(1);

    /// <summary>The time for which waits block after a slow yield. On a busy machine, each yield loses a whole time slice.</summary>
    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(50);

    [ThreadStatic]
    private static long _slowYieldAt;

    /// <summary>Yields the processor, or returns false if the caller should block.</summary>
    /// <param name="waited">The time that the caller has waited so far.</param>
    public static bool TryYield(TimeSpan waited)
    {
        if (waited >= SpinTime || Stopwatch.GetElapsedTime(_slowYieldAt) < Backoff)
        {
            return false;
        }

        var start = Stopwatch.GetTimestamp();
        Thread.Yield();
        _slowYieldAt = Stopwatch.GetElapsedTime(start) > SpinTime ? start : _slowYieldAt;
        return true;
    }
}
