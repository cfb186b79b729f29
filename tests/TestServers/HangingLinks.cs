namespace TestServers;

/// <summary>
/// The system's clock, with which the links of a RedisLib connection can hang while its callers go on. The thread of a link reads the clock
/// before it looks at the bytes that it has received, and is held there.
/// </summary>
public sealed class HangingLinks : TimeProvider
{
    /// <summary>The longest hang, so that the connection of a test that has failed can be closed.</summary>
    private static readonly TimeSpan LongestHang = TimeSpan.FromSeconds(60);

    private volatile TaskCompletionSource? _resumed;

    /// <summary>Keeps replies and invalidations from the connection.</summary>
    public void Hang() => _resumed = new TaskCompletionSource();

    /// <summary>Lets them through again.</summary>
    public void Resume() => _resumed?.TrySetResult();

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        if (Thread.CurrentThread.Name?.StartsWith("redis ", StringComparison.Ordinal) == true && _resumed?.Task.Wait(LongestHang) == false)
        {
            Resume();
        }

        return base.GetTimestamp();
    }
}
