using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that requests that succeed don't stay noticeably slower than without a fault.</summary>
internal static class LatencyCheck
{
    private static readonly DrillCause StaysSlow = new(
        "stays-slow",
        "Requests stay slow after Redis is back.",
        "Look for a retry delay that's never reset, a dead connection that each request tries first, or a pool that has shrunk.");

    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from request in trial.Baseline.Requests
        let results = Array.FindAll(trial.Recent.GetRequests(request.Key), result => result.IsSuccess)
        where results.Length > 0
        let median = results.Select(result => result.Duration).Order().ElementAt((results.Length - 1) / 2)
        let expected = request.Value.GetExpected(request.Value.SlowShare, results.Length, deviations: 2)
        let isNormal = median <= request.Value.SlowAfter || results.Count(request.Value.IsSlow) <= expected
        select new CheckResult(
            CheckResult.Decide(isNormal, request.Value.IsSlow(results[^1])),
            $"latency of {request.Key}",
            $"{request.Key} takes {Units.Time(median)}, against {Units.Time(request.Value.Median)} without a fault.",
            StaysSlow);
}
