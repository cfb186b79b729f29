using RedisTopologies.Testing.Exploring.Running;

namespace RedisTopologies.Testing.Exploring.Verdicts;

/// <summary>Turns the findings of a search into its outcome and its text.</summary>
internal static class Verdict
{
    public static ExplorationResult ForSearch(Findings findings, ExplorerOptions options) => findings switch
    {
        { Failed: { } run } => Fail(findings.Coverage, run, findings.IsRepeatable),
        { Coverage.TimingObstacle: { } text } => Report(findings.Coverage, ExplorationOutcome.Incomplete, text),
        { Divergence: { } divergence } => Report(
            findings.Coverage,
            ExplorationOutcome.NotDeterministic,
            $"The scenario isn't deterministic. {divergence} Check it for random numbers, background work, concurrent commands in one "
            + "actor, and state that survives from one run to the next. If a library initializes in the background, use it once "
            + "before the race."
            + (options.AllowInconclusive ? null : $" To search anyway, set {nameof(options.AllowInconclusive)}.")),
        { Coverage.Obstacle: var (outcome, text) } => Report(findings.Coverage, outcome, text),
        { IsComplete: false } => Report(
            findings.Coverage,
            ExplorationOutcome.Incomplete,
            "No run failed, but the search stopped before it was complete. Use fewer actors, commands, or faults, or increase "
            + (findings.Coverage.Runs >= options.MaxRuns ? "ExplorerOptions.MaxRuns." : "ExplorerOptions.MaxDuration.")
            + (findings.Coverage.HasRealDelays ? $" {GapText.UseClock}" : null)
            + (findings.Coverage.HasLock ? " The actors wait for each other in memory, so even unrelated steps are reordered." : null)),
        _ => Report(findings.Coverage, ExplorationOutcome.Passed, text: null),
    };

    public static ExplorationResult ForReplay(Run run, string? divergence)
    {
        const string advice = $"To search all runs, remove {nameof(ExplorerOptions)}.{nameof(ExplorerOptions.Replay)}.";
        var coverage = new Coverage([run]);
        return divergence is not null && run.Race is not null
                ? Report(coverage, ExplorationOutcome.NotDeterministic, $"The token doesn't match the scenario. {divergence} {advice}")
            : run.Failure is not null ? Fail(coverage, run, isRepeatable: true)
            : Report(
                coverage, ExplorationOutcome.Incomplete, $"The replayed run passed. {advice}\n\n{Trace.Write(run.Race!, run.Results)}");
    }

    private static ExplorationResult Report(Coverage coverage, ExplorationOutcome outcome, string? text)
    {
        var warnings = coverage.ListWarnings();
        var summary = text is not null ? $"The exploration is inconclusive after {CountRuns(coverage)}. {text}"
            : warnings.Count > 0 ? $"The exploration passed after {CountRuns(coverage)}, but it didn't check everything:"
            : $"The exploration passed. The search was complete after {CountRuns(coverage)}.";
        return new(outcome, coverage.Runs, warnings, string.Join("\n- ", warnings.Prepend(summary)));
    }

    private static ExplorationResult Fail(Coverage coverage, Run run, bool isRepeatable)
    {
        var failure = run.Failure!;
        string?[] paragraphs =
        [
            $"The exploration failed after {CountRuns(coverage)}. {failure.Text}",
            failure.Exception is null ? null : failure.Summary,
            run.Race is null ? null : Trace.Write(run.Race, run.Results),
            new Coverage([run]).TimingObstacle,
            run.Race is null ? null
                : isRepeatable ? $"To repeat this run, pass new ExplorerOptions {{ Replay = \"{run.Token}\" }}."
                : $"The run {run.Token} didn't fail when it was repeated, so the scenario isn't deterministic.",
        ];
        return new(ExplorationOutcome.Failed, coverage.Runs, [], string.Join("\n\n", paragraphs.OfType<string>()))
        {
            Token = $"{run.Token}",
            Exception = failure.Exception,
        };
    }

    private static string CountRuns(Coverage coverage) => coverage.Runs == 1 ? "1 run" : $"{coverage.Runs:N0} runs";
}
