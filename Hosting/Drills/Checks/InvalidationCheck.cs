using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Warns if deletions of cached keys didn't reach Redis during the fault, and weren't repeated afterward.</summary>
/// <remarks>This isn't a failure, because the drill can't see whether the app changed its data while it couldn't invalidate.</remarks>
internal static class InvalidationCheck
{
    /// <summary>The number of missing deletions below which there's no warning.</summary>
    private const int MinLost = 2;

    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from one in trial.Baseline.Work
        where one.Key.IsDeletion && !trial.Phase.LosesData && !trial.Phase.RestartsApps
        where trial.Timeline.Apps.SelectMany(app => app.Signals)
            .Any(read => read.Kind == SignalKind.Read && read.Pattern == one.Key.Pattern)
        let series = trial.Whole.GetSeries(one.Key)
        let pause = Math.Max(series.LongestGap, series.Sightings.FirstOrDefault(series.End) - series.Start)
        let lost = (one.Value.LowRate * series.Duration) - series.Total
        where pause > one.Value.MaxPause && lost >= Math.Max(MinLost, one.Value.LowRate * pause / 2)
        select CheckResult.Warning(
            $"lost {one.Key}",
            $"{trial.App.Name} lost about {lost:0} invalidations ({one.Key}) during {trial.Phase.Scenario}, and didn't repeat them. "
            + "If the data changed meanwhile, those keys are stale until they expire.");
}
