using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Terms;

/// <summary>
/// Represents a sync marker, which records how much of the WAL is known to be durable. If recovery finds a shorter log, the disk has lost
/// data.
/// </summary>
/// <param name="Batch">The number of the last durable batch.</param>
/// <param name="Last">The position of the last log entry after that batch.</param>
internal readonly record struct SyncMarker(long Batch, LogPosition Last);
