using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>The fit of a log with the snapshot that was found beside it.</summary>
/// <param name="IsReset">Whether nothing of the log follows the snapshot, so that the log has to begin anew after it.</param>
/// <param name="HardState">The hard state that the member goes on with.</param>
/// <param name="Damage">The loss, in words; null when nothing was lost.</param>
internal readonly record struct SnapshotFit(bool IsReset, HardState HardState, string? Damage)
{
    /// <summary>Judges.</summary>
    /// <param name="log">The content of the log's files, as it was found.</param>
    /// <param name="hardState">The hard state as it was on the disk.</param>
    /// <param name="snapshot">The last entry that the snapshot contains.</param>
    public static SnapshotFit Of(ScannedLog log, HardState hardState, LogPosition snapshot)
    {
        var hasGap = log.Places.Base.Index > snapshot.Index;
        var isReset = log.Places.PositionOf(snapshot.Index) != snapshot;
        var last = isReset ? snapshot : log.Places.Last;

        var mustReach = Later(hardState.MustReach, log.IsDamaged ? Beyond(log) : LogPosition.Origin);
        mustReach = hasGap ? Later(mustReach, log.Places.Last) : mustReach;
        var damage = log.IsDamaged ? $"The log was on the disk up to {log.MustReach}, and is readable up to {log.Places.Last}"
            : hasGap ? $"The log begins after {log.Places.Base}, and the latest snapshot that is intact ends at {snapshot}"
            : mustReach > last ? $"The log has been damaged before, and has not reached {mustReach} again"
            : null;
        return new SnapshotFit(
            isReset, Next(hardState, last) with { MustReach = mustReach <= last ? LogPosition.Origin : mustReach }, damage);
    }

    /// <summary>A term that the log has was seen; no vote was given in it, as that would have been written before.</summary>
    private static HardState Next(HardState hardState, LogPosition last) =>
        hardState.Term >= last.Term ? hardState : hardState with { Term = last.Term, Vote = 0 };

    /// <summary>
    /// Returns the position that a damaged log has to reach again, which is beyond its end. The lost part may have made entries void in
    /// favour of some of an older term, so the log that is left does not count as having reached it.
    /// </summary>
    private static LogPosition Beyond(ScannedLog log) => Later(log.MustReach, log.Places.Last with { Index = log.Places.Last.Index + 1 });

    private static LogPosition Later(LogPosition one, LogPosition other) => one > other ? one : other;
}
