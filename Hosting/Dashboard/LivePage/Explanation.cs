using RedisLib.Administration;
using RedisTopologies.Hosting.Model.Configuration;
using static RedisTopologies.Hosting.Dashboard.LivePage.Wording;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Explains the runs on one topology. This class performs no I/O.</summary>
/// <remarks>A cause is named only if the observations and the settings establish it. Otherwise, only observations are stated.</remarks>
internal static class Explanation
{
    /// <summary>
    /// How long before the fault a write can have been acknowledged and still be in transit to a replica. It allows for a busy machine.
    /// </summary>
    private const double MaxTransitSeconds = 1;

    /// <summary>The time by which a master can exceed its maximum lag, because it checks whole seconds once a second.</summary>
    private const double LagCheckSeconds = 2;

    /// <summary>Describes what a topology lost, why, and what the remedies changed. Returns null if there is no result.</summary>
    /// <param name="fault">The fault.</param>
    /// <param name="profile">The wording for the type of topology.</param>
    /// <param name="runs">The run without a remedy, followed by the others.</param>
    public static string? Create(ExperimentFault fault, LiveProfile profile, IReadOnlyList<RunView> runs)
    {
        var run = runs[0];
        var hasLost = run.Count(WriteOutcome.Lost) > 0;
        string?[] sentences =
        [
            .. run.State != RunState.Completed ? [run.Error] : new[]
            {
                hasLost ? DescribeLoss(fault, profile, run) : DescribeNoLoss(fault, profile, run),
                DescribeFindings(run),
                ExplainMinReplicas(fault, run) is { } reason ? $"Your {MinReplicas.ReplicasSetting} setting {reason}" : null,
                hasLost && profile.IsAsynchronous && IsFailoverLoss(fault, run) && runs.All(one => one.Remedy != Remedy.Wait)
                    ? "Repeat with WAIT to see whether it prevents the loss"
                    : null,
            },
            .. runs.Skip(1).SelectMany(one => one.State == RunState.Completed
                ? [DescribeRemedy(fault, one), DescribeFindings(one)]
                : new[] { one.Error is { } error ? $"The run with {GetName(one.Remedy)} failed: {error}" : null }),
        ];
        return sentences.Any(sentence => sentence is not null)
            ? string.Join(' ', sentences.OfType<string>().Select(sentence => $"{sentence.TrimEnd('.', ' ')}."))
            : null;
    }

    /// <summary>Determines whether the losses are those of a failover: the target was replaced, and older data survived.</summary>
    private static bool IsFailoverLoss(ExperimentFault fault, RunView run) =>
        fault != ExperimentFault.DropReply
        && run is { TargetRole: NodeRole.Replica, LostExistingData: false }
        && run.Writes.GetValueOrDefault(WriteOutcome.Lost) is { Length: > 0 } lost
        && lost.Min() >= -MaxTransitSeconds;

    private static string DescribeLoss(ExperimentFault fault, LiveProfile profile, RunView run)
    {
        var lost = $"Lost {Quantify(run.Count(WriteOutcome.Lost), "write")}";
        return !profile.IsAsynchronous || IsFailoverLoss(fault, run) ? $"{lost}{profile.ExplainLoss(fault, run.Target!)}"
            : run.TargetRole switch
            {
                NodeRole.Master => lost + (ExplainRestart(fault, run) ?? $", although {run.Target} was still the primary afterward"),
                NodeRole.Replica => $"{lost}, and {run.Target} was a replica afterward. The cause of the loss is unknown",
                _ => lost,
            };
    }

    /// <summary>Returns the rest of a sentence on the losses of a killed primary that wasn't replaced, or null in any other case.</summary>
    /// <remarks>
    /// No <c>appendfsync</c> policy is recommended. A killed process loses nothing that it has written, even without an fsync.
    /// </remarks>
    private static string? ExplainRestart(ExperimentFault fault, RunView run) =>
        !ExperimentPlan.RestartsPrimary(fault) || run.TargetRole != NodeRole.Master ? null : run.Settings switch
        {
            { HasAppendOnlyFile: false } =>
                $" because {run.Target} restarted as the primary without an append-only file (appendonly no), so it had "
                + (run.Settings.HasSnapshots == true ? "at most its last snapshot" : "no record of them"),
            { HasAppendOnlyFile: true, AppendFsync: { } policy } =>
                $" when {run.Target} restarted as the primary, although it has an append-only file (appendfsync {policy})",
            _ => $" when {run.Target} restarted as the primary",
        };

    private static string DescribeNoLoss(ExperimentFault fault, LiveProfile profile, RunView run) => run switch
    {
        { Violations.Count: > 0 } => "Lost no acknowledged writes",
        _ when fault == ExperimentFault.DropReply && run.Count(WriteOutcome.Unknown) is > 0 and var unknown =>
            $"Lost nothing, but the client can't tell whether {Quantify(unknown, "write")} ran; the read-back found "
            + $"{Format(run.UnknownButStored)}. RedisLib retries such a write only if it's safe to repeat",
        _ when fault == ExperimentFault.DropReply => profile.ExplainNoLoss(fault, run.Target!),
        { TargetRole: NodeRole.Replica } => profile.ExplainNoLoss(fault, run.Target!),
        { TargetRole: NodeRole.Master } =>
            $"Lost nothing, but {run.Target} was still the primary afterward, so this run doesn't show what a failover would lose",
        _ => "Lost nothing",
    };

    private static string? DescribeFindings(RunView run) => Verdict.GetFindings(run) is { Count: > 0 } findings
        ? $"{(run.Remedy == Remedy.None ? "It" : "In that run, it")} {Join([.. findings.Select(finding => finding.Detail)])}"
        : null;

    private static string DescribeRemedy(ExperimentFault fault, RunView run)
    {
        var lost = run.Count(WriteOutcome.Lost);
        return $"With {GetName(run.Remedy)}, it lost {(lost > 0 ? Format(lost) : "none")}"
            + (lost > 0 && ExplainRestart(fault, run) is { } restart ? restart
                : run.TargetRole == NodeRole.Master && fault != ExperimentFault.DropReply ? ", but the primary wasn't replaced in that run"
                : run.Remedy == Remedy.MinReplicas && ExplainMinReplicas(fault, run) is { } reason ? $", because that setting {reason}"
                : null);
    }

    /// <summary>
    /// Returns a predicate that says why <c>min-replicas-to-write</c> didn't prevent a loss, or null if it was off or that isn't known.
    /// </summary>
    private static string? ExplainMinReplicas(ExperimentFault fault, RunView run) =>
        run.Settings?.EnforcedMaxLagSeconds is not { } maxLag || !IsFailoverLoss(fault, run) ? null : fault switch
        {
            ExperimentFault.Partition => run.Writes[WriteOutcome.Lost].Max() <= maxLag + LagCheckSeconds
                ? $"takes effect only after more than {Quantify(maxLag, "second")} without contact with the replicas"
                : null,
            ExperimentFault.KillWithLag =>
                $"allows {Quantify(maxLag, "second")} of lag, so {Format((long)ExperimentPlan.Lag.TotalMilliseconds)} ms never triggers it",
            _ => "doesn't make a write wait for a replica",
        };
}
