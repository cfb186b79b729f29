using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>The content of the files of a log, as it was found before anything is changed.</summary>
internal sealed record ScannedLog
{
    /// <summary>The segments that count, in order, the last one as far as it does.</summary>
    public required IReadOnlyList<Segment> Segments { get; init; }

    /// <summary>The segments that do not, in order.</summary>
    public required IReadOnlyList<ulong> Superfluous { get; init; }

    /// <summary>The places of the entries.</summary>
    public required EntryPlaces Places { get; init; }

    /// <summary>The number of the last batch.</summary>
    public required long LastBatch { get; init; }

    /// <summary>The offset from which on the last segment may be only in the memory of the system, in bytes.</summary>
    public required long UnsureStart { get; init; }

    /// <summary>Whether synced data is missing.</summary>
    public required bool IsDamaged { get; init; }

    /// <summary>The last position that may have been acknowledged, if the log is damaged.</summary>
    public required LogPosition MustReach { get; init; }
}
