namespace RaftNode.Telemetry.Metrics;

/// <summary>The times that things took, counted by their length.</summary>
/// <param name="Count">The number of the times.</param>
/// <param name="Seconds">The sum of the times.</param>
/// <param name="CountsUpTo">The number of the times that were no longer than each of <see cref="Bounds"/>.</param>
internal sealed record DurationMetrics(long Count, double Seconds, IReadOnlyList<long> CountsUpTo)
{
    private const double NanosecondsInSecond = 1e9;

    /// <summary>
    /// The range from a GET to a command that stalls all clients. Measurements are capped at a second, so the bounds end below it.
    /// </summary>
    private static readonly long[] NanosecondBounds =
    [
        1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000,
        1_000_000, 2_500_000, 5_000_000, 10_000_000, 25_000_000, 50_000_000, 100_000_000, 250_000_000, 500_000_000,
    ];

    /// <summary>The bounds in seconds.</summary>
    public static IReadOnlyList<double> Bounds { get; } = [.. NanosecondBounds.Select(bound => bound / NanosecondsInSecond)];

    public static DurationMetrics Of(LatencyHistogram histogram) =>
        new(histogram.Count, histogram.SumNanoseconds / NanosecondsInSecond, histogram.CountsUpTo(NanosecondBounds));

    /// <summary>The quantile for a share of them, such as 0.99: the bound that they reach, or the highest one.</summary>
    public double Quantile(double share)
    {
        var wanted = share * Count;
        for (var i = 0; i < CountsUpTo.Count; i++)
        {
            if (CountsUpTo[i] >= wanted)
            {
                return Bounds[i];
            }
        }

        return Bounds[^1];
    }
}
