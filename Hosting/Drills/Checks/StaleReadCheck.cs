using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>
/// Checks that journeys don't read stale data after a fault. A single stale read fails the check, because the next write replaces the stale
/// value.
/// </summary>
internal static class StaleReadCheck
{
    // Scenarios that lose data are skipped, because the app isn't responsible for a value that Redis has lost.
    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from label in trial.Baseline.Requests.Keys
        where !trial.Phase.LosesData && trial.Baseline.Runs.All(run => Count(run, label) == 0)
        let count = Count(trial.After, label)
        where count > 0
        let text = $"{label} returned stale data in {Units.Count(count, "request")} after the fault had ended."
        select CheckResult.Harm($"stale reads of {label}", text, RequestCheck.StaleData, "served stale data");

    private static int Count(Period period, string label) => period.GetRequests(label).Count(one => one.Status == RequestResult.Stale);
}
