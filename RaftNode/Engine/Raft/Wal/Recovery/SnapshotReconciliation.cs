using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Represents the result of reconciling the recovered WAL with the latest snapshot.</summary>
/// <param name="IsReset">Whether the log doesn't contain the snapshot's last entry and must restart after the snapshot.</param>
/// <param name="HardState">The hard state that the node starts with.</param>
/// <param name="Damage">A description of the data loss, or null if no data was lost.</param>
internal readonly record struct SnapshotReconciliation(bool IsReset, HardState HardState, string? Damage)
{
    /// <summary>Compares the scanned log with the snapshot to detect gaps and data loss.</summary>
    /// <param name="log">The result of the WAL scan.</param>
    /// <param name="hardState">The hard state that was read from disk.</param>
    /// <param name="snapshot">The position of the last log entry included in the snapshot.</param>
    public static SnapshotReconciliation Compute(ScannedLog log, HardState hardState, LogPosition snapshot)
    {
        var hasGap = log.Index.Base.Index > snapshot.Index;
        var isReset = log.Index.GetPosition(snapshot.Index) != snapshot;
        var last = isReset ? snapshot : log.Index.Last;

        var repairTarget = Max(hardState.RepairTarget, log.IsDamaged ? GetRepairTarget(log) : LogPosition.Origin);
        repairTarget = hasGap ? Max(repairTarget, log.Index.Last) : repairTarget;
        var damage = log.IsDamaged ? $"The log was written up to {log.RepairTarget} but is readable only up to {log.Index.Last}"
            : hasGap ? $"The log begins after {log.Index.Base}, but the latest valid snapshot ends at {snapshot}"
            : repairTarget > last ? $"The log lost entries earlier and has not yet been restored up to {repairTarget}"
            : null;
        return new SnapshotReconciliation(
            isReset, AdvanceTerm(hardState, last) with { RepairTarget = repairTarget <= last ? LogPosition.Origin : repairTarget }, damage);
    }

    /// <summary>
    /// Raises the term in the hard state to the term of the last log entry. The vote is cleared, because a vote in that term would have
    /// been persisted together with the term.
    /// </summary>
    private static HardState AdvanceTerm(HardState hardState, LogPosition last) =>
        hardState.Term >= last.Term ? hardState : hardState with { Term = last.Term, Vote = 0 };

    /// <summary>
    /// Returns the position that a corrupt log must reach to be considered repaired. It is always past the current end, because the lost
    /// records may have replaced the remaining entries with entries from an older term.
    /// </summary>
    private static LogPosition GetRepairTarget(ScannedLog log) =>
        Max(log.RepairTarget, log.Index.Last with { Index = log.Index.Last.Index + 1 });

    private static LogPosition Max(LogPosition one, LogPosition other) => one > other ? one : other;
}
