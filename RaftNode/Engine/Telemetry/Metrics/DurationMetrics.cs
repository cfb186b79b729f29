namespace RaftNode.Telemetry.Metrics;

/// <summary>Holds a histogram of durations.</summary>
/// <param name="Count">The number of measurements.</param>
/// <param name="Seconds">The sum of all durations, in seconds.</param>
/// <param name="CumulativeCounts">
/// The cumulative number of measurements that are less than or equal to each value in <see cref="Bounds"/>.
/// </param>
internal sealed record DurationMetrics(long Count, double Seconds, IReadOnlyList<long> CumulativeCounts)
{
    private const double NanosecondsInSecond = 1e9;

    /// <summary>
    /// The upper bounds of the histogram buckets, in nanoseconds. Measurements are capped at one second, so the largest bound is below
    /// that.
    /// </summary>
    private static readonly long[] NanosecondBounds =
    [
        1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000,
        1_000_000, 2_500_000, 5_000_000, 10_000_000, 25_000_000, 50_000_000, 100_000_000, 250_000_000, 500_000_000,
    ];

    /// <summary>Gets the upper bounds of the histogram buckets, in seconds.</summary>
    public static IReadOnlyList<double> Bounds { get; } = [.. NanosecondBounds.Select(bound => bound / NanosecondsInSecond)];

    public static DurationMetrics From(LatencyHistogram histogram) =>
        new(histogram.Count, histogram.SumNanoseconds / NanosecondsInSecond, histogram.CountsUpTo(NanosecondBounds));

    /// <summary>
    /// Estimates a quantile, such as 0.99. Returns the upper bound of the bucket that contains the quantile, or the largest bound if it is
    /// beyond all buckets.
    /// </summary>
    public double Quantile(double quantile)
    {
        var rank = quantile * Count;
        for (var i = 0; i < CumulativeCounts.Count; i++)
        {
            if (CumulativeCounts[i] >= rank)
            {
                return Bounds[i];
            }
        }

        return Bounds[^1];
    }
}
