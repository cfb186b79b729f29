namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Holds the counts of a signal in consecutive samples.</summary>
/// <param name="times">The start of the first sample, followed by the end of each sample.</param>
/// <param name="counts">The <see cref="SignalCount.Count"/> in each sample.</param>
/// <param name="waiting">The <see cref="SignalCount.Waiting"/> in each sample.</param>
internal sealed class Series(double[] times, int[] counts, int[] waiting)
{
    /// <summary>The shortest window over which counts are compared, in seconds. It evens out the timing of the samples.</summary>
    private const double MinWindow = 2;

    public double Start => times[0];

    public double End => times[^1];

    public double Duration => End - Start;

    public int[] Waiting => waiting;

    public long Total => counts.Sum(count => (long)count);

    /// <summary>Gets the count per second.</summary>
    public double Rate => Duration > 0 ? Total / Duration : 0;

    /// <summary>Gets the median count of the samples that have any, which is the step in which the total grows.</summary>
    public int BatchSize => counts.Where(count => count > 0).Order().ToArray() is { Length: > 0 } sorted ? sorted[sorted.Length / 2] : 1;

    /// <summary>Gets the times of the samples in which the signal occurred or was waiting for data.</summary>
    public double[] Sightings => field ??= [.. times.Skip(1).Where((_, index) => counts[index] + waiting[index] > 0)];

    /// <summary>Gets the longest time between two sightings.</summary>
    public double LongestGap => Sightings.Zip(Sightings.Skip(1), (earlier, later) => later - earlier).Append(0).Max();

    /// <summary>Gets the time since the last sighting, or the duration if there is none.</summary>
    public double IdleTime => End - Sightings.LastOrDefault(Start);

    /// <summary>Returns the samples that end after one time, and no later than another.</summary>
    public Series Slice(double start, double end = double.MaxValue)
    {
        var (first, last) = (times.Skip(1).Count(time => time <= start), times.Skip(1).Count(time => time <= end));
        return new(times[first..(last + 1)], counts[first..last], waiting[first..last]);
    }

    /// <summary>
    /// Returns the index of dispersion, which is the variance of the counts divided by their mean. It's near 0 for a timer, near 1 for
    /// random arrivals, and higher for bursts.
    /// </summary>
    public double GetDispersion()
    {
        int[] active = [.. Enumerable.Range(0, counts.Length).Where(index => counts[index] > 0)];
        if (active.Length < 2)
        {
            return 1;
        }

        // A window spans a whole number of average gaps, so that a timer fills every window equally.
        var gap = (active[^1] - active[0]) / (active.Length - 1.0);
        var width = Math.Min((int)Math.Round(gap * Math.Ceiling(MinWindow / AppSample.Interval / gap)), (counts.Length + 1) / 2);
        var rate = Rate;
        return Enumerable.Range(0, counts.Length - width + 1).Average(first =>
        {
            var expected = rate * (times[first + width] - times[first]);
            return Math.Pow(counts.Skip(first).Take(width).Sum() - expected, 2) / expected;
        });
    }
}
