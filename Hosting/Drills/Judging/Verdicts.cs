using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Combines all trials of a scenario into one verdict for an app. No trial's evidence is dropped.</summary>
internal sealed class Verdicts(Judge judge, DrillOptions options, AppTimeline app)
{
    /// <summary>The evidence of a scenario that didn't run. The live page recognizes this text too.</summary>
    public const string EndedEarly = "The drill ended early.";

    private readonly Corroboration _corroboration = new(judge, app);

    /// <summary>Returns the findings that an app will have unless it still recovers.</summary>
    public static Verdict GetProvisional(Assessment assessment) =>
        new Verdict(new(assessment.Trial.App.Name, assessment.Trial.Phase.Scenario!, DrillOutcome.Running))
            .WithFindings([.. assessment.Problems.Select(problem => Finding.CreateProvisional(assessment, problem))]);

    /// <summary>Returns the verdict for a scenario.</summary>
    /// <param name="scenario">The name of the scenario.</param>
    /// <param name="isFinal">Whether the drill has ended. Until then, a problem that awaits confirmation is provisional.</param>
    public Verdict Get(string scenario, bool isFinal)
    {
        var tries = judge.GetTrials(app).Where(one => one.Trial.Phase.Scenario == scenario).ToArray();
        var result = new DrillResult(app.Name, scenario, DrillOutcome.Inconclusive);
        return judge.Timeline.FindTrial(scenario) switch
        {
            _ when tries.Length > 0 => Accept(Decide(scenario, [.. tries.Select(one => one.WithImpact(options))], isFinal)),
            { Error: { } error } => Accept(new(result with { Evidence = [error] })),
            _ when isFinal => new(result with { Evidence = [EndedEarly] }),
            null => new(result with { Outcome = DrillOutcome.Pending }),
            _ => new(result with { Outcome = DrillOutcome.Running }),
        };
    }

    private static bool MayBeChance(Assessment assessment) => assessment is { IsUndecided: true, Doubts.Count: > 0 }
        && !assessment.Trial.Last.IsDown && assessment.Doubts.All(doubt => doubt.Needs == Confirmation.ControlAndRepetition);

    private static string[] DescribeFirstTry(Assessment first) => ["The first try had no verdict.", .. Finding.List(first, first.Doubts)];

    private static int GetRecoverySeconds(Assessment one) => (int)((one.RecoveredAt ?? one.Trial.Now) - one.Trial.Phase.FaultEnd);

    private Verdict Decide(string scenario, Assessment[] tries, bool isFinal)
    {
        var problems = _corroboration.Weigh(tries);
        var controlAge = _corroboration.GetControlAge(tries, problems);
        var needsRepetition = _corroboration.NeedsRepetition(tries, problems);
        var isOpen = !isFinal && (controlAge is not null || needsRepetition);
        var reported = Array.FindAll(problems, one => one.Support == Support.Confirmed || (isOpen && one.Support != Support.Contradicted));

        var worst = tries.MaxBy(one => (!one.HasRecovered, one.Impact!.Requests.Sum(request => request.Failed + request.Slow)))!;
        string[] doubts =
        [
            .. tries.SelectMany(one => GetDoubts(one, isLast: one == tries[^1])),
            .. problems.Except(reported).SelectMany(one => Finding.List(one.Assessment, one.Problem.Failures).Prepend(Explain(one, tries))),
            .. worst.Results.Except(worst.Doubts).Where(one => one.Status == CheckStatus.Unknown).Select(one => one.Text),
            .. judge.Timeline.Phases.Where(phase => phase.Scenario == scenario).Select(phase => phase.Error).OfType<string>(),
        ];

        var outcome = GetOutcome(scenario, reported, isOpen, hasDoubts: doubts.Length > 0);
        var result = new DrillResult(app.Name, scenario, outcome)
        {
            Evidence = [.. doubts, .. tries.SkipLast(1).Where(MayBeChance).SelectMany(DescribeFirstTry)],
            Impact = worst.Impact,
            IsUncovered = outcome == DrillOutcome.Inconclusive && !doubts.Except(tries.Select(FindGap)).Any() && !MayBeBroken(worst),
            Seconds = outcome switch
            {
                DrillOutcome.Passed => GetRecoverySeconds(tries[^1]),
                DrillOutcome.Failed => GetRecoverySeconds(worst),
                _ => null,
            },
        };
        var warnings = tries.SelectMany(one => one.Results).Where(one => one.IsWarning).DistinctBy(one => one.Subject);
        return new Verdict(result, controlAge, needsRepetition) { Warnings = [.. warnings.Select(one => one.Text)] }
            .WithFindings([.. reported.Select(one => Finding.Create(one, tries))]);
    }

    private DrillOutcome GetOutcome(string scenario, Occurrence[] reported, bool isOpen, bool hasDoubts)
    {
        // If the user has accepted only the cause of an exit, the result is still inconclusive when the restarted app has no verdict.
        var areOnlyCausesAccepted = !options.IsAccepted(app.Name, scenario, cause: null)
            && reported.All(one => options.IsAccepted(app.Name, scenario, one.Problem.Cause.Id));
        return reported switch
        {
            _ when isOpen && reported.All(one => one.Support != Support.Confirmed) => DrillOutcome.Running,
            _ when hasDoubts && (reported is [] || areOnlyCausesAccepted) => DrillOutcome.Inconclusive,
            [] => DrillOutcome.Passed,
            _ when reported.All(one => one.Problem.IsExit) => DrillOutcome.Exited,
            _ => DrillOutcome.Failed,
        };
    }

    /// <summary>
    /// Determines whether the app's requests fail even without a fault. Such an app might send no Redis commands only because it's broken.
    /// </summary>
    private bool MayBeBroken(Assessment one) => one.Trial.Baseline.FailingRequests.Count > 0 || app.HasOnlyErrors;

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

    /// <summary>
    /// Returns the reasons that a trial has no verdict. A result that might be random is ignored unless this is the last attempt.
    /// </summary>
    private string[] GetDoubts(Assessment one, bool isLast) => one switch
    {
        _ when Obstacles.FindForFailure(judge, one) is { } obstacle => [obstacle, .. Finding.List(one, one.Failures)],
        { HasRecovered: true } when (Obstacles.FindForPass(judge, one.Trial) ?? FindGap(one)) is { } obstacle => [obstacle],
        _ when !one.IsUndecided || (!isLast && MayBeChance(one)) => [],
        { Doubts: [] } => ["It kept alternating between working and failing."],
        _ => ["It neither recovered nor clearly failed:", .. Finding.List(one, one.Doubts)],
    };

    /// <summary>Returns the reason that a problem isn't a finding.</summary>
    private string Explain(Occurrence unconfirmed, Assessment[] tries) => unconfirmed.Support switch
    {
        Support.Contradicted when unconfirmed.Problem.IsExit && app.Exits.TrueForAll(exit => exit.Code == 0) =>
            $"This also happens without a fault. If it's a job that runs once, pass --jobs {app.Name}.",
        Support.Contradicted when judge.GetControls(app).All(control => control.Trial.Phase.HasFreshData) =>
            "This also happens after a restart without a fault:",
        Support.Contradicted => "This continued after a restart. The data can't be reset, so the fault may or may not be the cause:",
        _ when tries.Length > 1 && !_corroboration.IsReproduced(unconfirmed.Problem) => $"This happened in 1 of {tries.Length} tries:",
        _ => "This wasn't confirmed before the drill ended:",
    };
}
