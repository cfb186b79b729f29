using static RedisTopologies.Hosting.Dashboard.LivePage.Wording;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Summarizes the runs of an experiment. This class performs no I/O.</summary>
/// <remarks>A run passes only if it has no <see cref="RunView.Violations"/>, which is the rule that the test kit applies.</remarks>
internal static class Verdict
{
    /// <summary>Returns the verdict for one run, or null if the run hasn't completed.</summary>
    public static Headline? GetBadge(RunView run) => run.State != RunState.Completed ? null : new(
        run.Violations.Count > 0 ? Severity.Error : Severity.Success,
        run.Violations.Count == 0 || run.Count(WriteOutcome.Lost) > 0
            ? $"{Format(run.Count(WriteOutcome.Lost))} lost"
            : GetFindings(run)[0].Label);

    /// <summary>
    /// Returns the verdict for all topologies, or null while a run without a remedy is unfinished or if every such run ended early.
    /// </summary>
    public static Headline? GetHeadline(IReadOnlyList<ExperimentRow> rows)
    {
        string[] skipped = [.. rows.Where(row => row.Runs.Count == 0).Select(row => row.Name)];
        if (skipped.Length > 0 && skipped.Length == rows.Count)
        {
            return new Headline(Severity.Warning, $"Nothing was tested. The experiment skipped {Join(skipped)}.");
        }

        var measured = rows.Where(row => row.Runs is [{ State: RunState.Completed }, ..]).ToArray();
        if (measured.Length == 0 || rows.Any(row => row.Runs is [{ IsPending: true }, ..]))
        {
            return null;
        }

        // A topology that was skipped or didn't finish might lose writes too, so the verdict must not look like a pass.
        RunView[] runs = [.. rows.SelectMany(row => row.Runs)];
        var severity = runs.Any(run => run.Violations.Count > 0) ? Severity.Error
            : skipped.Length > 0 || runs.Any(run => run.State is RunState.Failed or RunState.Canceled) ? Severity.Warning
            : runs.Any(run => run.IsPending) ? Severity.Neutral
            : Severity.Success;
        var clauses = rows.SelectMany(row => GetClauses(row.Runs), (row, clause) => (row.Name, Clause: clause))
            .GroupBy(one => one.Clause, one => one.Name, (clause, names) => $"; {Join([.. names])} {clause}", StringComparer.Ordinal);
        var untested = skipped.Length > 0 ? $". Not tested: {Join(skipped)}" : null;
        return new Headline(severity, $"{DescribeLosses(measured)}{string.Concat(clauses)}{untested}.");
    }

    /// <summary>Returns the wording for each violation of a completed run, except for lost writes.</summary>
    public static IReadOnlyList<Finding> GetFindings(RunView run)
    {
        var (duplicated, unexpected) = (run.Count(WriteOutcome.Duplicated), run.Count(WriteOutcome.Unexpected));
        (bool Applies, Finding Finding)[] kinds =
        [
            (run.LostExistingData, new("data erased", "lost existing data", "lost data that it had before the run")),
            (duplicated > 0, new(
                $"{Format(duplicated)} duplicated", "stored some writes twice", $"stored {Quantify(duplicated, "write")} more than once")),
            (unexpected > 0, new(
                $"{Format(unexpected)} unexpected", "stored rejected writes", $"stored {Quantify(unexpected, "rejected write")}")),
            (run.NeverResumed, new("didn't resume", "didn't resume writes", "acknowledged no write after the fault ended")),
        ];
        Finding[] findings = [.. kinds.Where(kind => kind.Applies).Select(kind => kind.Finding)];
        return findings.Length > 0 || run.Violations.Count == 0 || run.Count(WriteOutcome.Lost) > 0
            ? findings
            : [new("check failed", "failed the check", $"failed the check ({string.Join("; ", run.Violations)})")];
    }

    private static string DescribeLosses(ExperimentRow[] measured)
    {
        string[] lossy = [.. measured.Where(row => row.Runs[0].Count(WriteOutcome.Lost) > 0).Select(row => row.Name)];
        string[] lossless = [.. measured.Select(row => row.Name).Except(lossy)];
        return (lossy.Length, lossless.Length) switch
        {
            (0, 1) => $"{lossless[0]} lost no acknowledged writes",
            (1, 0) => $"{lossy[0]} lost acknowledged writes",
            (0, _) => $"None of the {measured.Length} topologies lost an acknowledged write",
            (_, 0) => $"All {measured.Length} topologies lost acknowledged writes",
            _ => $"{lossy.Length} of {measured.Length} topologies lost acknowledged writes; {Join(lossless)} lost none",
        };
    }

    /// <summary>
    /// Returns what the headline says about a topology apart from its losses. A remedy's violations appear only if the first run had none.
    /// </summary>
    private static IEnumerable<string> GetClauses(IReadOnlyList<RunView> runs) => runs.SelectMany(run => run switch
    {
        { State: RunState.Failed or RunState.Canceled, Remedy: Remedy.None } => ["didn't finish"],
        { State: RunState.Completed, Remedy: Remedy.None } => GetFindings(run).Select(finding => finding.Summary),
        { State: RunState.Failed or RunState.Canceled } when runs[0].State == RunState.Completed =>
            [$"didn't finish with {GetName(run.Remedy)}"],
        { Violations.Count: > 0 } when runs[0].Violations.Count == 0 => [$"failed the check with {GetName(run.Remedy)}"],
        _ => [],
    });
}

/// <summary>Describes a violation in three lengths.</summary>
/// <param name="Label">The text of a badge.</param>
/// <param name="Summary">A predicate for the headline, which can follow the names of several topologies.</param>
/// <param name="Detail">A predicate for the explanation of one run.</param>
internal sealed record Finding(string Label, string Summary, string Detail);
