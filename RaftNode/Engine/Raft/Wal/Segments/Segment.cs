using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>Describes a segment file that is part of the WAL.</summary>
/// <param name="Number">The segment number, which is also part of the file name.</param>
/// <param name="Base">The last log position at the time the segment was created.</param>
/// <param name="Length">The number of valid bytes in the file.</param>
internal readonly record struct Segment(ulong Number, LogPosition Base, long Length)
{
    /// <summary>
    /// Gets the lowest index in any truncation record in this segment. Compaction must keep the start of the log below this index.
    /// </summary>
    public long LowestTruncation { get; init; } = long.MaxValue;
}
