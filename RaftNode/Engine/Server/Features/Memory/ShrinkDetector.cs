namespace RaftNode.Server.Features.Memory;

/// <summary>
/// Detects when to release memory to the operating system, which is after the dataset has shrunk significantly and stayed small.
/// </summary>
internal sealed class ShrinkDetector
{
    /// <summary>The minimum amount of freed memory, in bytes, that justifies the pause caused by releasing it.</summary>
    public const long MinBytes = 32L << 20;

    /// <summary>
    /// The number of ticks (five seconds) to wait before releasing memory. Data that is replaced within this time reuses the freed memory,
    /// which is cheaper than allocating new pages.
    /// </summary>
    public const int DelayTicks = 50;

    /// <summary>
    /// The divisor that gives the minimum reduction: the dataset must shrink by a quarter of its peak size. Smaller reductions free few
    /// whole pages.
    /// </summary>
    private const int MinShrinkDivisor = 4;

    private long _peakBytes;
    private int _ticks;

    /// <summary>Records the current size of the dataset. Called on every server tick.</summary>
    /// <returns>The number of bytes to release now, or 0 if no memory should be released.</returns>
    public long Sample(long dataBytes)
    {
        _peakBytes = Math.Max(_peakBytes, dataBytes);
        var freed = _peakBytes - dataBytes;
        _ticks = freed >= Math.Max(MinBytes, _peakBytes / MinShrinkDivisor) ? _ticks + 1 : 0;
        if (_ticks < DelayTicks)
        {
            return 0;
        }

        (_peakBytes, _ticks) = (dataBytes, 0);
        return freed;
    }
}
