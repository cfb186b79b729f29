using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Combines all trials of a scenario into one verdict for an app. No trial's evidence is dropped.</summary>
internal sealed class Verdicts(Judge judge, DrillOptions options, AppTimeline app)
{
    /// <summary>The evidence of a scenario that didn't run. The live page recognizes this text too.</summary>
    public const string EndedEarly = "The drill ended early.";

    /// <summary>The maximum number of failures that a finding lists.</summary>
    private const int MaxFailures = 5;

    private const int MaxLoggedErrors = 4;

    private readonly Corroboration _corroboration = new(judge, app);

    /// <summary>Returns the findings that an app will have unless it still recovers.</summary>
    public static Verdict GetProvisional(Assessment assessment) => WithFindings(
        Verdict.Create(assessment.Trial.App, assessment.Trial.Phase.Scenario!, DrillOutcome.Running),
        [.. assessment.Problems.Select(problem => new Finding(
            problem.Cause, problem.IsExit ? "exited" : "hasn't recovered yet (provisional)", GetEvidence(assessment, problem.Failures)))]);

    /// <summary>Returns the verdict for a scenario.</summary>
    /// <param name="scenario">The name of the scenario.</param>
    /// <param name="isFinal">Whether the drill has ended. Until then, a problem that awaits confirmation is provisional.</param>
    public Verdict Get(string scenario, bool isFinal)
    {
        Assessment[] tries = [.. judge.GetTrials(app).Where(one => one.Trial.Phase.Scenario == scenario)];
        if (tries.Length > 0)
        {
            return Accept(Decide(scenario, tries, isFinal));
        }

        var trial = judge.Timeline.FindTrial(scenario);
        return trial?.Error is { } error ? Accept(Verdict.Create(app, scenario, DrillOutcome.Inconclusive, error))
            : isFinal ? Verdict.Create(app, scenario, DrillOutcome.Inconclusive, EndedEarly)
            : Verdict.Create(app, scenario, trial is null ? DrillOutcome.Pending : DrillOutcome.Running);
    }

    private static Verdict WithFindings(Verdict verdict, IReadOnlyList<Finding> findings) => verdict with
    {
        Causes = [.. findings.Select(finding => finding.Cause)],
        Result = verdict.Result with
        {
            Cause = findings.Count > 0 ? findings[0].Cause.Id : null,
            Findings = [.. findings.Select(finding => new DrillFinding(finding.Cause.Id, finding.State, finding.Evidence))],
            Evidence = [.. findings.SelectMany(finding => finding.Evidence).Union(verdict.Result.Evidence)],
        },
    };

    private static string[] GetEvidence(Assessment assessment, IReadOnlyList<CheckResult> results) =>
    [
        .. results.Take(MaxFailures).Select(result => result.Text),
        .. results.Skip(MaxFailures).Take(1).Select(_ => $"Further differences: {results.Count - MaxFailures}."),
        .. assessment.Trial.LoggedErrors.Chunk(MaxLoggedErrors).Take(1).Select(errors => $"It logged {string.Join(", ", errors)}."),
    ];

    /// <summary>Merges the occurrences of each problem. A shorter second try can show fewer failures, and suggest another cause.</summary>
    private static Occurrence[] Merge(Occurrence[] all) =>
    [
        .. from one in all
           let subjects = one.Problem.Failures.Select(failure => failure.Subject)
           let first = all.First(other => other.Problem.Failures.Any(failure => subjects.Contains(failure.Subject)))
           group one by first.Problem.Cause.Id into same
           let best = same.MinBy(one => one.Support)!
           let added = same.SelectMany(one => one.Problem.Failures).Where(failure => !best.Assessment.Fails(failure.Subject))
           orderby best.Problem.IsExit
           select best with { Problem = best.Problem with { Failures = [.. best.Problem.Failures, .. added] } },
    ];

    private Verdict Decide(string scenario, Assessment[] tries, bool isFinal)
    {
        var obstacles = tries.ToDictionary(one => one, one => Obstacles.FindForFailure(judge, one));
        var problems = Merge(
        [
            .. from assessment in tries
               from problem in assessment.Problems
               where obstacles[assessment] is null || (problem.IsExit && assessment.Trial.Baseline.IsRunning)
               select new Occurrence(assessment, problem, _corroboration.GetSupport(problem)),
        ]);
        var isUndecided = tries[^1].IsUndecided && obstacles[tries[^1]] is null;
        var controlAge = problems.Where(one => one.Support == Support.NeedsControl)
            .Max(one => _corroboration.GetControlAge(one.Problem)) ?? (isUndecided && !judge.GetControls(app).Any() ? 0 : null);
        var needsRepetition = tries.Length == 1
            && (isUndecided || problems.Any(one => one.Support != Support.Contradicted && !_corroboration.IsReproduced(one.Problem)));
        var isOpen = !isFinal && (controlAge is not null || needsRepetition);

        var (shown, impact) = tries.Select(one => (Try: one, Impact: Impacts.Measure(one)))
            .MaxBy(one => (!one.Try.HasRecovered, one.Impact.Requests.Sum(request => request.Failed + request.Slow)));
        var reported = Array.FindAll(problems, one => one.Support == Support.Confirmed || (isOpen && one.Support != Support.Contradicted));
        List<Finding> findings = [.. reported.Select(one => Describe(one, tries))];
        if (tries.Select(one => Budgets.Check(options, app, Impacts.Measure(one))).MaxBy(excess => excess.Length) is [_, ..] excesses)
        {
            findings.Add(new(Budgets.Exceeded, "exceeded its budget", excesses));
        }

        if (!findings.Exists(finding => finding.Cause == RequestCheck.StaleData)
            && tries.SelectMany(one => StaleReads.Find(one.Trial)).Distinct().ToArray() is [_, ..] stale)
        {
            findings.Add(new(RequestCheck.StaleData, "served stale data", stale));
        }

        string[] doubts =
        [
            .. tries.SelectMany(one => GetDoubts(one, obstacles[one], isLast: one == tries[^1])),
            .. problems.Except(reported).SelectMany(one => GetDoubts(one, tries)),
            .. Budgets.FindUnverifiable(options, app, shown.Trial.Baseline, impact),
            .. judge.Timeline.Phases.Where(phase => phase.Scenario == scenario).Select(phase => phase.Error).OfType<string>(),
        ];

        // Accepting the cause of an exit doesn't accept the lack of a verdict after the restart.
        var outcome = isOpen && !reported.Any(one => one.Support == Support.Confirmed) ? DrillOutcome.Running
            : doubts.Length > 0 && (findings.Count == 0 || (!options.IsAccepted(app.Name, scenario, cause: null)
                && findings.TrueForAll(finding => options.IsAccepted(app.Name, scenario, finding.Cause.Id)))) ? DrillOutcome.Inconclusive
            : findings.Count == 0 ? DrillOutcome.Passed
            : findings.Count == reported.Count(one => one.Problem.IsExit) ? DrillOutcome.Exited
            : DrillOutcome.Failed;
        var timed = outcome == DrillOutcome.Passed ? tries[^1] : shown;
        var result = new DrillResult(app.Name, scenario, outcome)
        {
            Evidence = [.. doubts, .. tries.SkipLast(1).Where(MayBeChance).SelectMany(DescribeFirstTry)],
            Impact = impact,

            // An app whose own requests fail may be idle only because it's broken.
            IsUncovered = outcome == DrillOutcome.Inconclusive && !doubts.Except(tries.Select(FindGap)).Any()
                && shown.Trial.Baseline.FailingRequests.Count == 0 && !app.HasOnlyErrors,
            Seconds = outcome is DrillOutcome.Passed or DrillOutcome.Failed
                ? (int)((timed.RecoveredAt ?? timed.Trial.Now) - timed.Trial.Phase.FaultEnd)
                : null,
        };
        var warnings = tries.SelectMany(one => one.Results).Where(one => one.IsWarning).DistinctBy(one => one.Subject);
        return WithFindings(new(result), findings) with
        {
            Warnings = [.. warnings.Select(one => one.Text)],
            ControlAge = controlAge,
            NeedsRepetition = needsRepetition,
        };
    }

    private static bool MayBeChance(Assessment assessment) => assessment is { IsUndecided: true, Doubts.Count: > 0 }
        && !assessment.Trial.Last.IsDown && assessment.Doubts.All(doubt => doubt.Needs == Confirmation.ControlAndRepetition);

    private static string[] DescribeFirstTry(Assessment first) => ["The first try had no verdict.", .. GetEvidence(first, first.Doubts)];

    private string? FindGap(Assessment one) => Obstacles.FindGap(judge, app, one.Trial.Phase.Traits, options, one.Trial.Baseline);

    private Verdict Accept(Verdict verdict)
    {
        var result = verdict.Result;
        DrillFinding[] findings =
            [.. result.Findings.Select(one => one with { IsAccepted = options.IsAccepted(app.Name, result.Scenario, one.Cause) })];
        var isAccepted = result.Outcome switch
        {
            DrillOutcome.Inconclusive => options.IsAccepted(app.Name, result.Scenario, cause: null),
            DrillOutcome.Failed or DrillOutcome.Exited => findings.All(finding => finding.IsAccepted),
            _ => false,
        };
        return verdict with { Result = result with { Findings = findings, IsAccepted = isAccepted } };
    }

    private Finding Describe(Occurrence occurrence, Assessment[] tries)
    {
        var (assessment, problem, support) = occurrence;
        var (trial, waited) = (assessment.Trial, (int)assessment.Trial.After.Duration);
        var count = tries.Count(one => problem.Failures.Any(failure => one.Fails(failure.Subject)));
        var state = problem.IsExit ? "exited" : ExitCheck.KeepsExiting(trial) ? "didn't recover" : $"didn't recover within {waited} s";
        var note = problem.IsExit ? (assessment.HasRecovered ? "It recovered after the drill restarted it." : null)
            : trial.Whole.Exits.Any() ? "This happened after it had exited and the drill had restarted it."
            : waited < (int)judge.Timeline.RecoveryTimeout ? "The drill didn't wait longer, because it had already seen this problem."
            : null;
        state += support != Support.Confirmed ? " (provisional)" : count < tries.Length ? $" in {count} of {tries.Length} tries" : null;
        return new(problem.Cause, state, [.. GetEvidence(assessment, problem.Failures).Append(note).OfType<string>()]);
    }

    /// <summary>Returns the reasons that a trial has no verdict. A later try settles a doubt that may be chance.</summary>
    private string[] GetDoubts(Assessment assessment, string? obstacle, bool isLast) =>
        obstacle is not null ? [obstacle, .. GetEvidence(assessment, assessment.Failures)]
        : assessment.HasRecovered ? ((Obstacles.FindForPass(judge, assessment.Trial) ?? FindGap(assessment)) is { } why ? [why] : [])
        : !assessment.IsUndecided || (!isLast && MayBeChance(assessment)) ? []
        : assessment.Doubts.Count == 0 ? ["It kept alternating between working and failing."]
        : ["It neither recovered nor clearly failed:", .. GetEvidence(assessment, assessment.Doubts)];

    private string[] GetDoubts(Occurrence unconfirmed, Assessment[] tries) =>
    [
        unconfirmed.Support switch
        {
            Support.Contradicted when unconfirmed.Problem.IsExit && app.Exits.TrueForAll(exit => exit.Code == 0) =>
                $"This also happens without a fault. If it's a job that runs once, pass --jobs {app.Name}.",
            Support.Contradicted when judge.GetControls(app).All(control => control.Trial.Phase.HasFreshData) =>
                "This also happens after a restart without a fault:",
            Support.Contradicted => "This continued after a restart. The data can't be reset, so the fault may or may not be the cause:",
            _ when tries.Length > 1 && !_corroboration.IsReproduced(unconfirmed.Problem) => $"This happened in 1 of {tries.Length} tries:",
            _ => "This wasn't confirmed before the drill ended:",
        },
        .. GetEvidence(unconfirmed.Assessment, unconfirmed.Problem.Failures),
    ];

    private sealed record Occurrence(Assessment Assessment, Problem Problem, Support Support);

    private sealed record Finding(DrillCause Cause, string State, IReadOnlyList<string> Evidence);
}
