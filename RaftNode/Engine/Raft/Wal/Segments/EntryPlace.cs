using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>The place of an entry's record on the disk.</summary>
/// <param name="Position">Of the entry.</param>
/// <param name="Segment">The number of the segment.</param>
/// <param name="Offset">The position of the record in the segment, in bytes.</param>
internal readonly record struct EntryPlace(LogPosition Position, ulong Segment, long Offset);
