using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Compares the impact of a fault with the limits that the user has set.</summary>
internal static class Budgets
{
    /// <summary>The seconds from which a fault outlasts common timeouts, so that a request that missed it might have failed.</summary>
    private const double LongFault = 12;

    public static DrillCause Exceeded { get; } = new(
        "over-budget",
        "Users were affected more than the budget allows.",
        "Give Redis calls a short timeout. If Redis is a cache, treat an error as a miss, and stop calling it while it's unavailable.");

    /// <summary>Returns a sentence for each limit that a request exceeded.</summary>
    public static string[] Check(DrillOptions options, AppTimeline app, DrillImpact impact) =>
        [.. impact.Requests.SelectMany(request => Check(request, options.GetBudget(app.Name, request.Request)))];

    /// <summary>Returns a sentence for each request that has a budget, but whose impact can't be measured.</summary>
    public static IEnumerable<string> FindUnverifiable(DrillOptions options, AppTimeline app, Baseline baseline, DrillImpact impact) =>
        baseline.FailingRequests.Keys.Concat(impact.Requests.Where(one => one.Sent == 0).Select(one => one.Request))
            .Where(label => options.GetBudget(app.Name, label) is not (null, null))
            .Select(label => $"The budget of {label} can't be checked, because its impact wasn't measured.")
            .Concat(
                from one in impact.Requests
                where impact.FaultSeconds > LongFault && 2 * one.HeldUp > one.Sent
                where options.GetBudget(app.Name, one.Request) is not (null, null)
                select $"The budget of {one.Request} can't be checked, because earlier steps held it up. Move it up in its file.");

    private static IEnumerable<string> Check(DrillRequestImpact request, (double? MaxErrors, TimeSpan? MaxLatency) budget)
    {
        if ((double)request.Failed / request.Sent is var share && share > budget.MaxErrors)
        {
            yield return $"{request.Request} had an error rate of {Units.Number(share * 100)}%, "
                + $"and the budget is {Units.Number(budget.MaxErrors.Value * 100)}%.";
        }

        if (request.MaxMilliseconds > budget.MaxLatency?.TotalMilliseconds)
        {
            yield return $"{request.Request} took up to {Units.Time(request.MaxMilliseconds / 1000.0)}, "
                + $"and the budget is {Units.Time(budget.MaxLatency.Value.TotalSeconds)}.";
        }
    }
}
