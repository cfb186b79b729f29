namespace RedisLib.Connections;

/// <summary>Calculates the exponential backoff delay between connection attempts.</summary>
internal static class BackOff
{
    /// <summary>The initial retry delay. It is short because a local server restarts within tens of milliseconds.</summary>
    public static readonly TimeSpan MinDelay = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// The maximum retry delay. A restarted node is detected within a second, and an unreachable node gets about one attempt per second.
    /// </summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns the delay before the next attempt. The delay doubles from <see cref="MinDelay"/> up to <see cref="MaxDelay"/>, and random
    /// jitter reduces it by up to half so that clients don't all reconnect at the same time.
    /// </summary>
    /// <param name="failures">The number of consecutive failed attempts, at least 1.</param>
    /// <param name="random">A random number between 0 and 1.</param>
    public static TimeSpan GetDelay(int failures, double random)
    {
        var doublings = Math.Min(failures - 1, 16);
        var full = Math.Min(MinDelay.TotalMilliseconds * (1 << doublings), MaxDelay.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(full * (1 - (random / 2)));
    }
}
