using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Contains the result of scanning the WAL, before any repair.</summary>
internal sealed record ScannedLog
{
    /// <summary>Gets the valid segments in log order. The length of each segment covers only its valid batches.</summary>
    public required IReadOnlyList<Segment> Segments { get; init; }

    /// <summary>Gets the numbers of the obsolete or invalid segments to delete, in ascending order.</summary>
    public required IReadOnlyList<ulong> Obsolete { get; init; }

    /// <summary>Gets the sparse index that maps log entries to file locations.</summary>
    public required EntryIndex Index { get; init; }

    /// <summary>Gets the number of the last valid batch.</summary>
    public required long LastBatch { get; init; }

    /// <summary>Gets the byte offset in the last segment after which data may exist only in the page cache.</summary>
    public required long UnsyncedStart { get; init; }

    /// <summary>Gets a value indicating whether synced data has been lost.</summary>
    public required bool IsDamaged { get; init; }

    /// <summary>
    /// Gets the highest log position that may have been acknowledged before the data loss, or the origin if nothing was lost.
    /// </summary>
    public required LogPosition RepairTarget { get; init; }
}
