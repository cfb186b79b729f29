using System.Globalization;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.LivePage;

/// <summary>Puts the measurements of an experiment into words. This class performs no I/O.</summary>
internal static class Verdict
{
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
        if (measured.Length == 0 || rows.Any(row => row.Runs is [{ State: RunState.Waiting or RunState.Running }, ..]))
        {
            return null;
        }

        string[] Find(WriteOutcome outcome) => [.. measured.Where(row => row.Runs[0].Count(outcome) > 0).Select(row => row.Name)];

        var (lossy, duplicating) = (Find(WriteOutcome.Lost), Find(WriteOutcome.Duplicated));
        string[] lossless = [.. measured.Select(row => row.Name).Except(lossy)];
        var losses = (lossy.Length, lossless.Length) switch
        {
            (0, 1) => $"{lossless[0]} lost no acknowledged writes",
            (1, 0) => $"{lossy[0]} lost acknowledged writes",
            (0, _) => $"None of the {measured.Length} topologies lost an acknowledged write",
            (_, 0) => $"All {measured.Length} topologies lost acknowledged writes",
            _ => $"{lossy.Length} of {measured.Length} topologies lost acknowledged writes; {Join(lossless)} lost none",
        };

        // A topology that was skipped or didn't finish might lose writes too, so the verdict must not look like a pass.
        string[] unfinished = [.. rows.Where(row => row.Runs.Count > 0).Except(measured).Select(row => row.Name)];
        string[] stalled = [.. measured.Where(row => row.Runs[0].NeverResumed).Select(row => row.Name)];
        return new Headline(
            lossy.Length + duplicating.Length > 0 ? Severity.Error
                : unfinished.Length + stalled.Length + skipped.Length > 0 ? Severity.Warning
                : Severity.Success,
            losses
            + (duplicating.Length > 0 ? $"; {Join(duplicating)} stored some writes twice" : null)
            + (stalled.Length > 0 ? $"; writes to {Join(stalled)} didn't resume" : null)
            + (unfinished.Length > 0 ? $"; {Join(unfinished)} didn't finish" : null)
            + (skipped.Length > 0 ? $". Not tested: {Join(skipped)}" : null)
            + ".");
    }

    /// <summary>Returns one sentence on what a topology lost, why, and what prevents it, or null if there is no result.</summary>
    /// <param name="fault">The fault.</param>
    /// <param name="profile">The wording for the type of topology.</param>
    /// <param name="runs">The run without a remedy, followed by the others.</param>
    public static string? Explain(ExperimentFault fault, LiveProfile profile, IReadOnlyList<RunView> runs)
    {
        if (runs[0] is not { State: RunState.Completed, Target: { } target } run)
        {
            return runs[0].Error;
        }

        var (lost, unknown) = (run.Count(WriteOutcome.Lost), run.Count(WriteOutcome.Unknown));
        var remedies = runs.Skip(1).Where(one => one.State == RunState.Completed).Select(one => DescribeRemedy(fault, one)).ToArray();
        var prevention = remedies.Length > 0 ? Join(remedies) : profile.Prevention;
        var sentence = (lost, fault) switch
        {
            ( > 0, ExperimentFault.Kill or ExperimentFault.KillWithLag) when run.KeptMaster =>
                $"Lost {Quantify(lost, "write")} because no replica took over, and {target} restarted without them; "
                + "appendfsync always would have saved them to disk first",
            ( > 0, _) => $"Lost {Quantify(lost, "write")} because {profile.ExplainLoss(fault, target)}; {prevention}",
            (_, ExperimentFault.DropReply) when unknown > 0 =>
                $"Lost nothing, but the client can't tell whether {Quantify(unknown, "write")} ran, so RedisLib reported an error instead "
                + "of retrying; an idempotent write would be safe to retry",
            (_, not ExperimentFault.DropReply) when run.KeptMaster =>
                $"Lost nothing, but no replica took over from {target} in time, so this run didn't test a failover",
            _ => profile.ExplainNoLoss(fault, target) + (remedies.Length > 0 ? $"; {prevention}" : null),
        };
        return sentence
            + (run.Count(WriteOutcome.Duplicated) is > 0 and var twice ? $"; it stored {Quantify(twice, "write")} more than once" : null)
            + (run.Count(WriteOutcome.Unexpected) is > 0 and var kept ? $"; it stored {Quantify(kept, "rejected write")}" : null)
            + ".";
    }

    private static string DescribeRemedy(ExperimentFault fault, RunView run) =>
        $"with {(run.Remedy == Remedy.Wait ? "WAIT" : "min-replicas-to-write")} it lost "
        + (run.Count(WriteOutcome.Lost) is > 0 and var lost ? lost.ToString("N0", CultureInfo.InvariantCulture) : "none")
        + (run.KeptMaster && fault != ExperimentFault.DropReply ? " (in a run without a failover)" : null)
        + (run.Remedy == Remedy.MinReplicas && run.Count(WriteOutcome.Lost) > 0
            ? $", because that setting takes effect only after {MinReplicas.DefaultMaxLagSeconds} to "
                + $"{MinReplicas.DefaultMaxLagSeconds + 1} seconds"
            : null);

    private static string Quantify(int count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    private static string Join(string[] items) => items.Length == 1 ? items[0] : $"{string.Join(", ", items[..^1])} and {items[^1]}";
}
