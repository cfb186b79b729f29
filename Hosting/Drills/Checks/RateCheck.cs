using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that work that has resumed runs at its normal rate, and neither at a fraction nor at a multiple of it.</summary>
internal static class RateCheck
{
    public static readonly DrillCause Reduced = new(
        "reduced-work",
        "Only part of the work resumes.",
        "Look for workers that an exception has ended, connections or permits that weren't released, and a delay that's never reset.");

    public static readonly DrillCause Multiplied = new(
        "multiplied-work",
        "Work is done more often after the fault.",
        "Look for a loop, timer, or handler that's added on each reconnection, and for retries that never end.");

    /// <summary>The factor by which a rate may differ from the baseline in either direction.</summary>
    public const double Tolerance = 1.35;

    /// <summary>The tolerance for polls whose results are judged separately. The number of empty polls depends on timing.</summary>
    private const double PollTolerance = 2.5;

    /// <summary>The rate per connection above which the CPU probably sets the pace, and the tolerance for such work.</summary>
    private static readonly (double Rate, double Tolerance) CpuBound = (200, 4);

    /// <summary>The number of standard deviations from which a difference delays a pass, and from which it's a failure.</summary>
    private static readonly (double Doubtful, double Significant) Deviations = (1.5, 3);

    /// <summary>The dispersion that's assumed even for a timer, because a busy machine delays it.</summary>
    private const double MinDispersion = 0.02;

    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from one in EmptiedQueues.IsStarved(trial) ? [] : trial.Baseline.Work.AsEnumerable()
        where one.Key.Kind != SignalKind.Heartbeat && one.Value.LowRate > 0
        let series = trial.Baseline.GetSeries(one.Key, trial.After)
        where series.Sightings.Length > 0 && series.IdleTime <= one.Value.StopTime
        select Check(trial, one.Key, one.Value, series);

    private static CheckResult Check(Trial trial, Signal signal, WorkBaseline normal, Series series)
    {
        var resumed = series.Sightings[0];
        var recent = series.Slice(trial.Now - trial.GetWindow(resumed));
        var latest = recent.Slice(trial.Now - (recent.Duration / 2));
        var isHigh = latest.Rate > normal.HighRate;
        var expected = isHigh ? normal.HighRate : normal.LowRate;
        var connections = Math.Max(trial.Baseline.First.Samples.Max(sample => sample.Connections.Open), 1);
        var isPoll = signal.IsWork && trial.Baseline.Work.ContainsKey(signal with { Kind = SignalKind.Result });
        var tolerance = expected / connections > CpuBound.Rate ? CpuBound.Tolerance : isPoll ? PollTolerance : Tolerance;

        // Returns the number of standard deviations by which a series differs, or 0 if it's within the tolerance.
        double Compare(Series actual, double dispersion)
        {
            var ratio = actual.Duration / normal.Runs.Sum(run => run.Duration);
            var difference = (Math.Abs(actual.Rate - expected) * actual.Duration) - (normal.Runs[0].BatchSize * Math.Max(ratio, 1));
            var variance = Math.Max(dispersion, MinDispersion) * (actual.Rate + expected) / 2 * actual.Duration * (1 + ratio);
            var isOutside = isHigh ? actual.Rate > expected * tolerance : actual.Rate < expected / tolerance;
            return isOutside && variance > 0 ? difference / Math.Sqrt(variance) : 0;
        }

        var isSignificant = Compare(recent, Math.Max(normal.Dispersion, recent.GetDispersion())) > Deviations.Significant;
        var isDoubtful = Math.Max(Compare(recent, normal.Dispersion), Compare(latest, normal.Dispersion))
            > (trial.Now - resumed < Trial.DoubtTime ? Deviations.Doubtful : 2 * Deviations.Significant);
        var isNormal = !(isSignificant || isDoubtful) || CacheFills.ExplainsRate(trial, signal, recent)
            || (isHigh ? BacklogCheck.IsDraining(trial) : BacklogCheck.HasDrained(trial, recent.Rate / expected));

        // Until it has made up for the time of the fault, faster work may be catching up.
        var mayCatchUp = isHigh && !trial.Phase.RestartsApps
            && trial.Baseline.GetSeries(signal, trial.Whole).Rate <= expected * Math.Sqrt(Tolerance);
        var isLasting = isSignificant && Compare(latest, normal.Dispersion) > 0 && !mayCatchUp;
        return new(
            CheckResult.Decide(isNormal, isLasting),
            $"{(isHigh ? "high" : "low")} rate of {signal}",
            $"The rate of {signal} is {Units.Number(recent.Rate)} per second, against {Units.Number(expected)} without a fault.",
            isHigh ? Multiplied : Reduced);
    }
}
