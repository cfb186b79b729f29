using RaftNode.Telemetry.Metrics;

namespace RaftNode.Tests.Telemetry.Metrics;

public sealed class DurationMetricsTests
{
    [Fact]
    public void Bucket_counts_are_cumulative()
    {
        var histogram = new LatencyHistogram();
        foreach (var nanoseconds in new[] { 900L, 3_000, 3_000, 2_000_000, 3_000_000_000 })
        {
            histogram.Add(nanoseconds);
        }

        var metrics = DurationMetrics.From(histogram);

        Assert.Equal(5, metrics.Count);
        Assert.Equal(3.0020069, metrics.Seconds, tolerance: 1e-9);
        Assert.Equal([1, 1, 3, 3], metrics.CumulativeCounts.Take(4));
        Assert.Equal(4, metrics.CumulativeCounts[^1]);
    }

    [Theory]
    [InlineData(0.5, 0.000005)]
    [InlineData(0.75, 0.0025)]
    [InlineData(1, 0.5)]
    public void A_quantile_is_the_upper_bound_of_its_bucket(double share, double seconds)
    {
        var histogram = new LatencyHistogram();
        foreach (var nanoseconds in new[] { 3_000L, 3_000, 2_000_000, 3_000_000_000 })
        {
            histogram.Add(nanoseconds);
        }

        Assert.Equal(seconds, DurationMetrics.From(histogram).Quantile(share));
    }
}
