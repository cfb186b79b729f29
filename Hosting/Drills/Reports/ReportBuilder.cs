using RedisTopologies.Hosting.Drills.Advice;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Builds a report from a timeline. It performs no I/O, so a saved timeline gives the same verdicts as the drill did.</summary>
/// <param name="name">The name of the Redis resource.</param>
/// <param name="scenarios">The selected scenarios.</param>
/// <param name="judge">The judge of the timeline.</param>
/// <param name="options">The budgets and the accepted findings.</param>
internal sealed class ReportBuilder(string name, IReadOnlyList<DrillScenarioInfo> scenarios, Judge judge, DrillOptions options)
{
    private IReadOnlyList<AppTimeline> Apps => judge.Timeline.Apps;

    /// <summary>Returns a verdict for each app and each scenario that isn't skipped.</summary>
    /// <inheritdoc cref="Verdicts.Get" path="/param[@name='isFinal']"/>
    public Verdict[] GetVerdicts(bool isFinal) =>
    [
        .. from app in Apps
           let verdicts = new Verdicts(judge, options, app)
           from scenario in scenarios
           where scenario.SkipReason is null
           select verdicts.Get(scenario.Name, isFinal),
    ];

    /// <summary>Builds a report and concludes its outcome.</summary>
    /// <param name="verdicts">The verdicts.</param>
    /// <param name="abortReason">The reason that the drill ended early, or null.</param>
    public DrillReport Build(IReadOnlyList<Verdict> verdicts, string? abortReason = null)
    {
        DrillResult[] results = [.. verdicts.Select(verdict => verdict.Result)];
        var (outcome, summary) = Conclude(results, abortReason);
        var advice = ImpactAdviceBuilder.Create(judge.Timeline, results);
        DrillCause[] causes = [.. verdicts.SelectMany(verdict => verdict.Causes).GroupBy(cause => cause.Id, Merge).Select(advice.AddTo)];
        var fixes = advice.Fixes.Where(_ => !causes.Any(cause => cause.Id == BudgetCheck.Exceeded.Id));
        string[] harms = [.. verdicts.SelectMany(verdict => verdict.Warnings).Distinct()];
        var risks = StackExchangeFixes.DescribeReplyMixUp(Apps.Select(app => (app.Name, app.Profile)));
        return new()
        {
            Name = name,
            Outcome = outcome,
            Summary = DescribeImpact(results, harms) + summary + (abortReason is null ? DescribeGaps(results) : null)
                + (options.Omissions.Count > 0 && abortReason is null ? $" Left out: {string.Join(", ", options.Omissions)}." : null),
            Scenarios = [.. scenarios.Select(one => one with { Proof = judge.Timeline.FindTrial(one.Name)?.Proof })],
            Resources = [.. Apps.Select(app => Coverage.Describe(app, judge.HasBaseline ? judge.GetBaseline(app) : null))],
            Results = results,
            Comparison = options.Comparison,
            HasBudget = options.HasBudget,
            Causes = causes,
            Advice = advice,
            Recommendations = [.. advice.Requests, .. fixes.SelectMany(fix => fix.Paragraphs)],
            Harms = harms,
            Risks = risks,
            Warnings =
            [
                .. risks,
                .. harms,
                .. GetUnusedCauses(results),
                .. Apps.Where(_ => judge.HasBaseline).SelectMany(app => Coverage.GetWarnings(app, judge.GetBaseline(app))),
            ],
        };
    }

    /// <summary>Returns the start of the summary, which describes the impact on users, or null if no scenario has completed.</summary>
    private static string? DescribeImpact(DrillResult[] results, string[] harms)
    {
        var impacts = results.Where(result => result.Impact is not null).ToList();
        var requests = impacts.SelectMany(result => result.Impact!.Requests).ToList();
        if (requests.Sum(request => request.Sent) == 0)
        {
            return impacts.Count == 0 ? null : "The impact on users is unknown, because no request was measured. ";
        }

        var hidden = harms.Any(harm => harm.Contains(SessionCheck.Failure)) ? "Sessions failed without an error. " : null;
        if (requests.FindAll(request => request.IsAffected) is not [_, ..] affected)
        {
            return $"{hidden}No measured request failed or waited because of a fault. ";
        }

        var scenarios = impacts.Where(one => one.Impact!.Requests.Any(request => request.IsAffected)).DistinctBy(one => one.Scenario);
        var failures = affected.Sum(one => one.Failed) is > 0 and var failed ? $"saw {Units.Count(failed, "failed request")} and " : null;
        return $"Users {failures}waited up to {Units.Time(affected.Max(one => one.MaxMilliseconds) / 1000.0)}, "
            + $"in {Units.Count(scenarios.Count(), "scenario")}. {hidden}";
    }

    /// <summary>Returns sentences that qualify a verdict, each with a leading space.</summary>
    private string DescribeGaps(DrillResult[] results) =>
        (options.IsStandalone && results.Count(one => one.IsUncovered) is > 0 and var count
            ? $" Not covered: {count} of {results.Length} results."
            : null)
        + (Apps.Where(_ => judge.HasBaseline).Sum(app => judge.GetBaseline(app).FailingRequests.Count) is > 0 and var failing
            ? $" Not judged: {Units.Count(failing, "request")} that failed without a fault."
            : null);

    /// <summary>Combines the advice for apps in different languages that have the same cause.</summary>
    private static DrillCause Merge(string id, IEnumerable<DrillCause> causes) => new(
        id,
        causes.First().Title,
        string.Join(". ", causes.SelectMany(cause => cause.Advice.TrimEnd('.').Split(". ")).Distinct()) + ".",
        causes.Select(cause => cause.Code).FirstOrDefault(code => code is not null));

    /// <summary>Warns about each accepted cause that matches none of its app's findings, because it may be misspelled.</summary>
    private IEnumerable<string> GetUnusedCauses(DrillResult[] results) => (
        from accepted in options.Accepted
        let own = results.Where(result => result.Resource.Equals(accepted.Resource, StringComparison.OrdinalIgnoreCase))
        let causes = own.SelectMany(result => result.Findings, (_, finding) => finding.Cause).Distinct().ToArray()
        where causes.Length > 0 && !causes.Any(accepted.HasCause) 
            && !own.Any(one => one.Outcome is DrillOutcome.Pending or DrillOutcome.Running)
        select $"'{accepted.Cause}' is accepted for {accepted.Resource}, but no finding has that cause. "
            + $"The causes are {string.Join(", ", causes)}.").Distinct();

    private (DrillOutcome Outcome, string Summary) Conclude(DrillResult[] results, string? abortReason)
    {
        var findings = results.Count(result => result is { Outcome: DrillOutcome.Failed or DrillOutcome.Exited, IsAccepted: false });
        var open = results.Count(result => result is { Outcome: DrillOutcome.Inconclusive, IsAccepted: false }
            && !(result.IsUncovered && options.IsStandalone));
        var accepted = results.Count(one => one.IsAccepted) is > 0 and var count ? $", with {Units.Count(count, "accepted result")}" : null;
        var passed = results.Where(one => one.IsAccepted || !one.IsUncovered).DistinctBy(one => one.Scenario).Count();
        var isTolerated = !options.HasBudget && results.Any(one => one.Impact is { IsAffected: true });
        var reason = isTolerated ? ", because it sets no limit on errors or latency" : null;
        var drill = $"The drill of {name}";
        return findings > 0 ? (DrillOutcome.Failed, $"{drill} has {Units.Count(findings, "finding")}. {abortReason}".TrimEnd())
            : abortReason is not null ? (DrillOutcome.Inconclusive, abortReason)
            : open > 0 ? (DrillOutcome.Inconclusive, $"{drill} is inconclusive: {Units.Count(open, "result")} had no verdict.")
            : results.Any(one => one.Outcome == DrillOutcome.Inconclusive) && results.All(one => one.Outcome != DrillOutcome.Passed)
                ? (DrillOutcome.Inconclusive, $"{drill} is inconclusive, because nothing was seen to recover.")
            : (DrillOutcome.Passed, $"{drill} passed {Units.Count(passed, "scenario")}{accepted}{reason}.");
    }
}
