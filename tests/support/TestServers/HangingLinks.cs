namespace TestServers;

/// <summary>
/// A time provider that can stall a RedisLib connection's I/O threads while its callers keep running. Each I/O thread reads the clock
/// before it processes received bytes, so this class blocks it there.
/// </summary>
public sealed class HangingLinks : TimeProvider
{
    /// <summary>The maximum duration of a stall, which ensures that a failed test can still close its connection.</summary>
    private static readonly TimeSpan MaxHang = TimeSpan.FromSeconds(60);

    private volatile TaskCompletionSource? _resumed;

    /// <summary>Stops the connection from processing replies and invalidations.</summary>
    public void Hang() => _resumed = new TaskCompletionSource();

    /// <summary>Lets the connection process replies and invalidations again.</summary>
    public void Resume() => _resumed?.TrySetResult();

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        if (Thread.CurrentThread.Name?.StartsWith("redis ", StringComparison.Ordinal) == true && _resumed?.Task.Wait(MaxHang) == false)
        {
            Resume();
        }

        return base.GetTimestamp();
    }
}
