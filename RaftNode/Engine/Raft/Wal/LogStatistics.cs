using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal;

/// <summary>Statistics of the log.</summary>
/// <param name="Segments">The number of files.</param>
/// <param name="Bytes">The bytes in use in these files, without preallocated space.</param>
/// <param name="Base">The position before the first entry that the disk still has.</param>
/// <param name="Last">The position of the last entry on the disk.</param>
/// <param name="Syncs">The number of waits for the disk.</param>
/// <param name="LongestSync">The longest wait for the disk.</param>
/// <param name="TotalSync">The time of all waits for the disk together.</param>
/// <param name="Entries">The number of entries that were written.</param>
internal sealed record LogStatistics(
    int Segments, long Bytes, LogPosition Base, LogPosition Last, long Syncs, TimeSpan LongestSync, TimeSpan TotalSync, long Entries)
{
    public TimeSpan AverageSync => Syncs == 0 ? TimeSpan.Zero : TotalSync / Syncs;
}
