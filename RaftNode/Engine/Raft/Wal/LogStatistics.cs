using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal;

/// <summary>Contains statistics about the WAL.</summary>
/// <param name="Segments">The number of segment files.</param>
/// <param name="Bytes">The number of bytes used in the segments, excluding preallocated space.</param>
/// <param name="Base">The position immediately before the first entry on disk.</param>
/// <param name="Last">The position of the last entry on disk.</param>
/// <param name="Syncs">The number of fsync calls.</param>
/// <param name="LongestSync">The duration of the slowest fsync.</param>
/// <param name="TotalSync">The total duration of all fsync calls.</param>
/// <param name="Entries">The number of entries written.</param>
internal sealed record LogStatistics(
    int Segments, long Bytes, LogPosition Base, LogPosition Last, long Syncs, TimeSpan LongestSync, TimeSpan TotalSync, long Entries)
{
    public TimeSpan AverageSync => Syncs == 0 ? TimeSpan.Zero : TotalSync / Syncs;
}
