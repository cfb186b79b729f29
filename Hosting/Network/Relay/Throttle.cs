namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>Schedules the transfers of several connections so that together they stay within a bandwidth limit.</summary>
internal sealed class Throttle(long bytesPerSecond)
{
    /// <summary>The number of slices per second. Small slices keep one large transfer from blocking the other connections.</summary>
    private const int SlicesPerSecond = 50;

    private readonly Lock _gate = new();
    private TimeSpan _busyUntil;

    public long BytesPerSecond => bytesPerSecond;

    /// <summary>Gets the maximum number of bytes to reserve at once.</summary>
    public int SliceBytes => (int)Math.Clamp(bytesPerSecond / SlicesPerSecond, 1, int.MaxValue);

    /// <summary>Reserves bandwidth for a transfer and returns the time at which the transfer may start.</summary>
    /// <param name="bytes">The size of the transfer.</param>
    /// <param name="now">The current time on a monotonic clock.</param>
    public TimeSpan Reserve(int bytes, TimeSpan now)
    {
        lock (_gate)
        {
            var start = _busyUntil > now ? _busyUntil : now;
            _busyUntil = start + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
            return start;
        }
    }
}
