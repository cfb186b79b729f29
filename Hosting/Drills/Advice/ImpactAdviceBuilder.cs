using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Advice;

/// <summary>Derives the <see cref="ImpactAdvice"/> of a drill from its timeline and results.</summary>
internal static class ImpactAdviceBuilder
{
    /// <summary>
    /// The longest time that the resilience package is expected to need to replace an unresponsive connection. The package might not help
    /// an app that already recovers faster.
    /// </summary>
    private const int MaxSilenceSeconds = 15;

    public static ImpactAdvice Create(DrillTimeline timeline, IEnumerable<DrillResult> allResults)
    {
        var results = allResults.Where(result => result.Impact is not null && result.Scenario != DrillScenario.NoFault.Name).ToList();
        var all = timeline.Apps.ToDictionary(app => app.Name, app => RequestDependencies.Find(timeline, app).ToList());
        var profiles = timeline.Apps.ToDictionary(app => app.Name, app => app.Profile);
        var affected = (
            from result in results
            from request in result.Impact!.Requests
            where request.IsAffected
            group (Impact: request, Result: result) by (App: result.Resource, Label: request.Request) into same
            let used = all[same.Key.App].FindAll(one => one.Command.Request == same.Key.Label)
            select new AffectedRequest(same.Key.App, [.. same.Select(one => one.Impact)])
            {
                Waits = used.FindAll(one => !RequestDependencies.FailsOpen(profiles[one.Command.App], one)),
                UsesRedis = used.Count > 0,
                IsDueToFault = same.Any(one => IsDueToFault(one.Result)),
            }).OrderByDescending(one => (one.Failed, one.Slowest)).ToList();

        var fixable = affected.FindAll(one => one.IsDueToFault);
        var prefixes = new CachePrefixes([.. timeline.Apps.SelectMany(app => app.Keys)], [.. all.Values.SelectMany(one => one)]);
        var fixes =
            from app in timeline.Apps
            let own = results.FindAll(result => result.Resource == app.Name && IsDueToFault(result))
            select new AppFixBuilder(app, prefixes)
            {
                FailsOver = timeline.FailsOver,
                IsUnhealthy = own.Exists(result => result.Impact!.Health is { IsAffected: true }),
                IsSlowToReconnect = own.Find(one => one.Scenario == DrillScenario.SilentConnections.Name)?.Seconds > MaxSilenceSeconds,
                FailsOnMiss = fixable.Exists(one => one.App == app.Name && one is { UsesRedis: true, Waits: [], Failed: > 0 }),
            }.Build(fixable.SelectMany(one => one.Waits).Where(one => one.Command.App == app.Name));
        return new([.. affected.Select(one => one.Describe())], [.. fixes.OfType<AppFix>()]);
    }

    /// <summary>Returns the cause of an exceeded budget with the fixes as its advice. Any other cause is returned unchanged.</summary>
    public static DrillCause AddTo(this ImpactAdvice advice, DrillCause cause) =>
        cause.Id != BudgetCheck.Exceeded.Id || advice.Fixes.Count == 0 ? cause : cause with
        {
            Advice = string.Join(' ', advice.Fixes.Select(fix => fix.Text)),
            Code = advice.Fixes.Where(fix => fix.Code is not null).ToList() is [_, ..] all
                ? string.Join("\n\n", all.Select(fix => $"// In {fix.App}:\n{fix.Code}"))
                : null,
        };

    /// <summary>Determines whether a result has no finding other than an exceeded budget. Other findings have their own fixes.</summary>
    private static bool IsDueToFault(DrillResult result) => result.Findings.All(finding => finding.Cause == BudgetCheck.Exceeded.Id);

    /// <summary>Holds the impact on one request in all scenarios that affected it.</summary>
    private sealed record AffectedRequest(string App, DrillRequestImpact[] Impacts)
    {
        /// <summary>Gets the dependencies that don't treat a Redis error as a cache miss.</summary>
        public required List<Dependency> Waits { get; init; }

        public bool UsesRedis { get; init; }

        public bool IsDueToFault { get; init; }

        public int Failed => Impacts.Sum(impact => impact.Failed);

        public double Slowest => Impacts.Max(impact => impact.MaxMilliseconds) / 1000.0;

        public string Describe()
        {
            var libraries = string.Join(" and ", Waits.Select(one => one.Library).Distinct().Order().Select(RequestDependencies.GetName));
            return $"{App}, {Impacts[0].Request}: {(Failed > 0 ? $"{Failed} failed, " : null)}up to {Units.Time(Slowest)}"
                + (Waits.Count > 0 ? $", waiting for {libraries}." : ".");
        }
    }
}
