using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Baselines;

/// <summary>Describes how a recurring signal behaves when nothing fails.</summary>
internal sealed class WorkBaseline
{
    /// <summary>The dispersion below which work counts as regular. Random arrivals have a dispersion of 1.</summary>
    private const double MaxRegularDispersion = 0.5;

    /// <summary>The gap up to which work counts as continuous, in seconds.</summary>
    private const double MaxContinuousGap = 2.6;

    /// <summary>The gap above which work counts as infrequent, in seconds.</summary>
    private const double InfrequentGap = 6;

    /// <summary>The shortest pause that can count as a stop, in seconds. It allows for a busy machine.</summary>
    private const double MinStop = 6;

    /// <summary>The factor within which a control run must come to the rate of regular work, at some point, to count as normal.</summary>
    private const double MaxDrift = 1.7;

    /// <summary>Initializes a new instance from the signal's series in the baseline, followed by those in the control runs.</summary>
    public WorkBaseline(IReadOnlyList<Series> runs)
    {
        Runs = runs;
        Gap = runs.Max(run => run.LongestGap);
        HasFinished = runs.Skip(1).Any(run => run.IdleTime > StopTime);
        Gap = Math.Max(Gap, runs.Max(run => run.IdleTime));

        // A control run is divided into overlapping blocks, so that a rate that changes by itself becomes a range.
        var (first, isRandom) = (runs[0], runs[0].GetDispersion() >= MaxRegularDispersion);
        Series[] blocks =
        [
            .. runs.Select(run => Divide(run, first.Duration))
                .Where(own => isRandom || own.Any(block => block.Rate <= first.Rate * MaxDrift && block.Rate >= first.Rate / MaxDrift))
                .SelectMany(own => own),
        ];
        (LowRate, HighRate) = (blocks.Min(block => block.Rate), blocks.Max(block => block.Rate));
        Dispersion = blocks.Average(block => block.GetDispersion());
    }

    public IReadOnlyList<Series> Runs { get; }

    /// <summary>Gets the longest time between two sightings.</summary>
    public double Gap { get; }

    /// <summary>Gets the longest pause that needs no explanation.</summary>
    public double MaxPause => (2 * Gap) + 1;

    /// <summary>Gets the length of a pause from which the work counts as stopped.</summary>
    public double StopTime => Math.Max(MaxPause, MinStop);

    /// <summary>Gets a value indicating whether the work stopped by itself in a control run.</summary>
    public bool HasFinished { get; }

    public double LowRate { get; }

    public double HighRate { get; }

    /// <summary>Gets the average <see cref="Series.GetDispersion">dispersion</see> of the blocks.</summary>
    public double Dispersion { get; }

    /// <summary>Gets a value indicating whether the work is so regular that one long pause can't be chance.</summary>
    public bool IsRegular => Gap <= MaxContinuousGap || Dispersion < MaxRegularDispersion;

    /// <summary>Gets a value indicating whether the work is so infrequent that it might not run during a short fault.</summary>
    public bool IsInfrequent => Gap > InfrequentGap;

    /// <summary>Determines whether a signal occurs without a noticeable pause throughout a series.</summary>
    public static bool IsContinuous(Series series) => series.Sightings is [var first, ..]
        && new[] { first - series.Start, series.LongestGap, series.IdleTime }.Max() <= Math.Min(MaxContinuousGap, series.Duration / 2);

    private static Series[] Divide(Series run, double length) => run.Duration <= length ? [run] :
    [
        .. Enumerable.Range(0, (int)Math.Ceiling(2 * run.Duration / length) - 1)
            .Select(index => Math.Min(run.Start + (index * length / 2), run.End - length))
            .Select(start => run.Slice(start, start + length)),
    ];
}
