using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>A file of the log that is in use.</summary>
/// <param name="Number">The number of the segment, as in its name.</param>
/// <param name="Base">The position at which the log ended when the segment was begun.</param>
/// <param name="Length">The number of bytes that count.</param>
internal readonly record struct Segment(ulong Number, LogPosition Base, long Length)
{
    /// <summary>
    /// The lowest index from which on it says that entries are void. The log cannot begin at a base that is not below it.
    /// </summary>
    public long LowestCut { get; init; } = long.MaxValue;
}
