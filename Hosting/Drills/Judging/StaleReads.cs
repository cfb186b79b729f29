using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Finds the stale reads of journeys after a fault. One is enough, because the journey's next write hides the problem.</summary>
internal static class StaleReads
{
    /// <summary>Returns a sentence for each request that was stale. After data loss, a missing value says nothing about the app.</summary>
    public static IEnumerable<string> Find(Trial trial) =>
        from label in trial.Baseline.Requests.Keys
        where !trial.Phase.Traits.HasFlag(ScenarioTraits.LosesData) && trial.Baseline.Runs.All(run => Count(run, label) == 0)
        let count = Count(trial.After, label)
        where count > 0
        select $"{label} returned stale data in {Units.Count(count, "request")} after the fault had ended.";

    private static int Count(Period period, string label) => period.GetRequests(label).Count(one => one.Status == RequestResult.Stale);
}
