namespace Bench;

/// <summary>Computes summary statistics for benchmark measurements.</summary>
internal static class Stats
{
    /// <summary>Returns the median. For an even number of values, returns the higher of the two middle values.</summary>
    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count / 2];
    }

    /// <summary>Returns the value at the specified quantile, such as 0.999.</summary>
    public static double Percentile(IReadOnlyCollection<double> values, double quantile) =>
        values.Order().ElementAt(Math.Min(values.Count - 1, (int)(values.Count * quantile)));
}
