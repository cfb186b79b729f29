using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Terms;

/// <summary>
/// The end of the log that is known to have come to the disk. If it is not there at the next start, the disk has lost it.
/// </summary>
/// <param name="Batch">The number of the last batch of the log.</param>
/// <param name="Last">The position at which the log ended with it.</param>
internal readonly record struct DurableMark(long Batch, LogPosition Last);
