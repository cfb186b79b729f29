using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that the queues that the app consumes don't keep growing.</summary>
internal static class BacklogCheck
{
    /// <summary>The number of jobs by which a queue's length can change without a trend.</summary>
    private const int Noise = 2;

    private static readonly DrillCause Growing = new(
        "growing-backlog",
        "Jobs pile up after the fault.",
        "The consumers no longer keep up. Look for workers that an exception has ended, and for jobs that are queued again and again.");

    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        var recent = trial.Recent.GetLevels(QueueMeasure.Backlog);
        var runs = trial.Baseline.Runs.Select(run => (run.Duration, Levels: run.GetLevels(QueueMeasure.Backlog))).ToArray();
        foreach (var queue in runs[0].Levels.Select(levels => levels.Key))
        {
            if (recent[queue].ToArray() is not [var first, .., var last] levels)
            {
                var isNeeded = trial.Recent.Signals.Any(signal => signal.Kind == SignalKind.Result) && trial.Last.Queues.Count == 0;
                yield return new(CheckResult.Decide(!isNeeded, isLasting: false), queue, $"The length of {queue} couldn't be read.");
                continue;
            }

            var usual = runs.Max(run => run.Levels[queue].Append(0).Max());
            var usualGrowth = runs.Max(run => Math.Max(GetGrowth(run.Levels[queue]), 0) / run.Duration) * trial.Recent.Duration;
            var isGrowing = GetGrowth(levels) > 2 * usualGrowth && last > usual + Noise;
            yield return new(
                CheckResult.Decide(!isGrowing, GetGrowth(levels) > Noise && GetGrowth(levels[(levels.Length / 2)..]) > 0),
                $"backlog of {queue}",
                $"The backlog of {queue} grew from {first} to {last} in {trial.Recent.Duration:0} s. "
                + $"It was at most {usual} without a fault.",
                Growing);
        }
    }

    /// <summary>Determines whether the app is working off a backlog, which explains a higher rate.</summary>
    public static bool IsDraining(Trial trial) =>
        trial.Recent.GetLast(Trial.LastingTime).GetLevels(QueueMeasure.Backlog).Any(levels => GetGrowth(levels) < -Noise);

    /// <summary>Determines whether a backlog that was draining in the baseline is gone, which explains a lower rate.</summary>
    /// <param name="trial">The trial.</param>
    /// <param name="share">The rate as a share of the baseline's. It must have fallen about as much as the rate of jobs.</param>
    public static bool HasDrained(Trial trial, double share) => trial.Baseline.First.GetLevels(QueueMeasure.Backlog)
        .Any(levels => GetGrowth(levels) < -Noise && trial.Recent.GetLevels(QueueMeasure.Backlog)[levels.Key].Contains(0))
        && trial.Baseline.Work.Any(one =>
            one.Key.Kind == SignalKind.Result && trial.Recent.GetSeries(one.Key).Rate / one.Value.LowRate <= share * RateCheck.Tolerance);

    /// <summary>Returns the change of the lowest level between the two halves of a sequence. The lowest level ignores bursts.</summary>
    private static long GetGrowth(IEnumerable<long> levels) =>
        levels.ToArray() is { Length: > 1 } all ? all.Skip(all.Length / 2).Min() - all.Take(all.Length / 2).Min() : 0;
}
