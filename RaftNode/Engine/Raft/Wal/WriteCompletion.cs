using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal;

/// <summary>Describes how much of the WAL has been persisted.</summary>
/// <param name="Number">The sequence number of the last durable write.</param>
/// <param name="Last">The position of the last log entry after that write.</param>
internal readonly record struct WriteCompletion(long Number, LogPosition Last);
