namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Provides the part of an app's timeline between two points in time.</summary>
internal sealed class Period(AppTimeline app, double start, double end)
{
    public double Start => start;

    public double End => end;

    public double Duration => end - start;

    public AppSample[] Samples => field ??= [.. app.Samples.Where(sample => sample.Time > start && sample.Time <= end)];

    /// <summary>Gets the signals that occurred.</summary>
    public IEnumerable<Signal> Signals => Counts.Select(counts => counts.Key);

    public IEnumerable<AppExit> Exits => app.Exits.Where(exit => exit.Time > start && exit.Time <= end);

    private ILookup<Signal, (int Index, SignalCount Count)> Counts => field ??= Samples
        .SelectMany((sample, index) => sample.Counts.Select(count => (index, count))).ToLookup(one => app.Signals[one.count.Signal]);

    /// <summary>Gets the start of the first sample, followed by the end of each sample.</summary>
    private double[] Times => field ??=
        [app.Samples.FindLast(sample => sample.Time <= start)?.Time ?? start, .. Samples.Select(sample => sample.Time)];

    public bool Has(Signal signal) => Counts.Contains(signal);

    /// <summary>Returns the last seconds of the period, or all of it if it's shorter.</summary>
    public Period GetLast(double seconds) => new(app, Math.Max(start, end - seconds), end);

    /// <summary>Returns the sum of signals over all processes.</summary>
    public Series GetSeries(params IEnumerable<Signal> signals) => CreateSeries(signals.SelectMany(signal => Counts[signal]));

    /// <summary>Returns a signal's series for each process in which it occurred.</summary>
    public IEnumerable<Series> GetSeriesByProcess(Signal signal) => Counts[signal].GroupBy(one => one.Count.Process).Select(CreateSeries);

    /// <summary>Returns the requests that were sent in the period, as they were known at its end.</summary>
    public RequestResult[] GetRequests(string label) =>
    [
        .. app.Requests[label].Where(result => result.Start >= start && result.Start < end)
            .Select(result => result.End <= end ? result : new(result.Start, end - result.Start, Status: null)),
    ];

    /// <summary>Returns the successive values of a measure, keyed by queue.</summary>
    public ILookup<string, long> GetLevels(QueueMeasure measure) => Samples.SelectMany(sample => sample.Queues)
        .Where(level => level.Measure == measure).ToLookup(level => level.Queue, level => level.Value, StringComparer.Ordinal);

    private Series CreateSeries(IEnumerable<(int Index, SignalCount Count)> entries)
    {
        var (counts, waiting) = (new int[Samples.Length], new int[Samples.Length]);
        foreach (var (index, count) in entries)
        {
            counts[index] += count.Count;
            waiting[index] += count.Waiting;
        }

        return new(Times, counts, waiting);
    }
}
