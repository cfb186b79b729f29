using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>Represents the location of a log entry in the WAL.</summary>
/// <param name="Position">The term and index of the entry.</param>
/// <param name="Segment">The segment number.</param>
/// <param name="Offset">The byte offset of the record in the segment.</param>
internal readonly record struct EntryLocation(LogPosition Position, ulong Segment, long Offset);
