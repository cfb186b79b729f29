using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that recurring work has resumed, and hasn't stopped again.</summary>
internal static class StoppedWorkCheck
{
    public static IEnumerable<CheckResult> Run(Trial trial) =>
        EmptiedQueues.GetExpected(trial).OrderByDescending(one => one.Kind == SignalKind.Write).Select(one => Check(trial, one));

    public static IEnumerable<Signal> GetStopped(Trial trial) =>
        EmptiedQueues.GetExpected(trial).Where(one => Check(trial, one).Status == CheckStatus.Fail);

    private static CheckResult Check(Trial trial, Signal signal)
    {
        var normal = trial.Baseline.Work[signal];

        // The first sample can contain replies that were on their way when the fault ended.
        var series = trial.Baseline.GetSeries(signal, trial.After).Slice(trial.After.Samples.FirstOrDefault()?.Time ?? 0);
        var times = series.Sightings;
        if (times.Length > 0 && series.IdleTime <= normal.MaxPause)
        {
            var resumed = times
                .Where((time, index) => index == 0 || (normal.IsRegular && time - times[index - 1] > normal.StopTime)).Last();
            return new(CheckStatus.Pass, $"{signal}", $"{signal} has resumed.") { Since = resumed - normal.Gap - AppSample.Interval };
        }

        var needsWrite = times.Length == 0 && trial.Phase.Traits.HasFlag(ScenarioTraits.AffectsOnlyWrites);
        var stopped = signal.Kind == SignalKind.Message ? $"It no longer receives {signal}" : $"{signal} has stopped";
        return new(
            CheckResult.Decide(!needsWrite && CacheFills.IsWarm(trial, signal, series), series.IdleTime > normal.StopTime),
            $"{signal}",
            times.Length == 0 ? $"{stopped}." : $"{stopped}, after it had resumed for {times[^1] - times[0] + AppSample.Interval:0} s.")
        {
            Since = times.LastOrDefault(),
            DetectionTime = normal.IsInfrequent ? normal.StopTime : 0,
            Needs = normal.IsRegular && !normal.IsInfrequent ? Confirmation.Control : Confirmation.ControlAndRepetition,
        };
    }
}
