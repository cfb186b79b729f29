using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Selects the advice for an impact on users. The app to change can be one that the affected app calls.</summary>
internal static class Recommendations
{
    /// <summary>Returns the cause to report for an exceeded budget, including advice for each affected app.</summary>
    public static DrillCause ForBudgets(IReadOnlyList<AppTimeline> apps, DrillResult[] results) =>
        apps.Select(app => Get(apps, app, results.Where(IsOverBudget))).OfType<string>().ToArray() is [_, ..] advice
            ? BudgetCheck.Exceeded with { Advice = string.Join(' ', [.. advice, ResilienceFix.Alternative, BudgetCheck.Exceeded.Advice]) }
            : BudgetCheck.Exceeded;

    /// <summary>Returns advice for each app that doesn't use the resilience package, unless a budget's cause already has some.</summary>
    public static IEnumerable<string> ForImpact(IReadOnlyList<AppTimeline> apps, DrillResult[] results) => apps
        .Where(app => !app.Profile.Features.HasFlag(AppFeatures.Resilience) && Get(apps, app, results.Where(IsOverBudget)) is null)
        .Select(app => Get(apps, app, results)).OfType<string>();

    private static bool IsOverBudget(DrillResult result) => result.Findings.Any(finding => finding.Cause == BudgetCheck.Exceeded.Id);

    /// <summary>Determines whether only the fault explains an impact. Any other finding has its own fix.</summary>
    private static bool IsDueToFault(DrillResult result) =>
        result is { Impact: not null, Outcome: DrillOutcome.Passed or DrillOutcome.Failed }
        && result.Scenario != DrillScenario.NoFault.Name && result.Findings.All(finding => finding.Cause == BudgetCheck.Exceeded.Id);

    private static string? Get(IReadOnlyList<AppTimeline> apps, AppTimeline app, IEnumerable<DrillResult> results)
    {
        var affected = apps.Where(one => one.Dependencies.Contains(app.Name)).Append(app).Select(one => one.Name);
        return ResilienceFix.ForImpact(
            app.Name, app.Profile, [.. results.Where(one => IsDueToFault(one) && affected.Contains(one.Resource))]);
    }
}
