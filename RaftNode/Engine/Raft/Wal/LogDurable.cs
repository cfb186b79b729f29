using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal;

/// <summary>The part of the log that has come to the disk.</summary>
/// <param name="Number">All writes up to the one with this number.</param>
/// <param name="Last">The position at which the log ends with them.</param>
internal readonly record struct LogDurable(long Number, LogPosition Last);
