using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that journeys read nothing stale after a fault. One read is enough, because the next write hides the problem.</summary>
internal static class StaleReadCheck
{
    // After data loss, a missing value says nothing about the app.
    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from label in trial.Baseline.Requests.Keys
        where !trial.Phase.LosesData && trial.Baseline.Runs.All(run => Count(run, label) == 0)
        let count = Count(trial.After, label)
        where count > 0
        let text = $"{label} returned stale data in {Units.Count(count, "request")} after the fault had ended."
        select CheckResult.Harm($"stale reads of {label}", text, RequestCheck.StaleData, "served stale data");

    private static int Count(Period period, string label) => period.GetRequests(label).Count(one => one.Status == RequestResult.Stale);
}
