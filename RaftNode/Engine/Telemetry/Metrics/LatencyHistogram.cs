using System.Numerics;

namespace RaftNode.Telemetry.Metrics;

/// <summary>An HDR histogram of command latencies with two significant digits, so each bucket is at most 1% wide.</summary>
/// <remarks>
/// Values are in nanoseconds, up to one second. Each value below 256 has its own bucket. Each higher power-of-two range has 128 buckets.
/// </remarks>
internal sealed class LatencyHistogram
{
    private const int HalfRangeBits = 7;
    private const int HalfRange = 1 << HalfRangeBits;
    private const long MaxNanoseconds = 1_000_000_000;
    private const int RangeCount = 24;

    /// <summary>The first bucket boundary used by <see cref="GetPowerOfTwoBuckets"/>, in nanoseconds (about one microsecond).</summary>
    private const long FirstLevel = 1024;

    private readonly long[] _counts = new long[RangeCount * HalfRange];

    public long Count { get; private set; }

    /// <summary>The sum of all recorded durations.</summary>
    public long SumNanoseconds { get; private set; }

    public void Add(long nanoseconds)
    {
        _counts[GetBucketIndex(Math.Clamp(nanoseconds, 1, MaxNanoseconds))]++;
        Count++;
        SumNanoseconds += nanoseconds;
    }

    /// <summary>Returns the latency at the given percentile, in nanoseconds.</summary>
    public long Percentile(double percent)
    {
        var wanted = Math.Max(1, (long)((Math.Min(percent, 100) / 100 * Count) + 0.5));
        var seen = 0L;
        for (var i = 0; i < _counts.Length; i++)
        {
            seen += _counts[i];
            if (seen >= wanted && seen > 0)
            {
                return GetUpperBound(i);
            }
        }

        return 0;
    }

    /// <summary>
    /// Returns the number of recorded values that are less than or equal to the given duration, to the precision of the buckets.
    /// </summary>
    public long CountUpTo(long nanoseconds)
    {
        var count = 0L;
        for (var i = 0; i <= GetBucketIndex(Math.Clamp(nanoseconds, 1, MaxNanoseconds)); i++)
        {
            count += _counts[i];
        }

        return count;
    }

    /// <summary>
    /// Returns the cumulative count for each of the given upper bounds in a single pass. The bounds must be in ascending order.
    /// </summary>
    public long[] CountsUpTo(ReadOnlySpan<long> nanoseconds)
    {
        var counts = new long[nanoseconds.Length];
        var (next, count) = (0, 0L);
        for (var i = 0; i < nanoseconds.Length; i++)
        {
            for (var last = GetBucketIndex(Math.Clamp(nanoseconds[i], 1, MaxNanoseconds)); next <= last; next++)
            {
                count += _counts[next];
            }

            counts[i] = count;
        }

        return counts;
    }

    /// <summary>
    /// Returns cumulative counts at power-of-two boundaries (about 1, 2, 4, ... microseconds). Boundaries at which the count doesn't
    /// increase are skipped.
    /// </summary>
    public IEnumerable<(long Nanoseconds, long Count)> GetPowerOfTwoBuckets()
    {
        var seen = 0L;
        for (var level = FirstLevel; seen < Count; level *= 2)
        {
            var count = CountUpTo(level);
            if (count > seen)
            {
                seen = count;
                yield return (GetUpperBound(GetBucketIndex(level)), count);
            }
        }
    }

    private static int GetBucketIndex(long value)
    {
        var doubling = Math.Max(0, BitOperations.Log2((ulong)value) - HalfRangeBits);
        return (doubling << HalfRangeBits) + (int)(value >> doubling);
    }

    /// <summary>Returns the highest value that falls into the bucket at the given index.</summary>
    private static long GetUpperBound(int index)
    {
        var doubling = Math.Max(0, (index >> HalfRangeBits) - 1);
        return (((long)index - ((long)doubling << HalfRangeBits) + 1) << doubling) - 1;
    }
}
