using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core;

/// <summary>Represents the result of a linearizable read request.</summary>
/// <param name="Token">The caller's identifier for the read.</param>
/// <param name="IsConfirmed">Whether the read can be served. If it can't, the client retries.</param>
/// <param name="Index">The log index that must be applied before the read is served.</param>
internal readonly record struct ReadOutcome(long Token, bool IsConfirmed, long Index);

/// <summary>Represents a request for the host to read a chunk of a local snapshot so that the chunk can be sent to another node.</summary>
/// <param name="To">The ID of the receiving node.</param>
/// <param name="Position">
/// The position of the snapshot that was the latest when the transfer started. The host must keep this snapshot until the transfer
/// completes.
/// </param>
/// <param name="Offset">The byte offset of the chunk in the snapshot.</param>
/// <param name="MaxBytes">The maximum size of the chunk, in bytes.</param>
internal readonly record struct SnapshotChunkRequest(ulong To, LogPosition Position, long Offset, int MaxBytes);

/// <summary>Represents a chunk of a local snapshot that is ready to be sent to another node.</summary>
/// <param name="To">The ID of the receiving node.</param>
/// <param name="Position">The log position of the snapshot.</param>
/// <param name="Offset">The byte offset of the chunk in the snapshot.</param>
/// <param name="Total">The total size of the snapshot, in bytes.</param>
/// <param name="Data">The contents of the chunk.</param>
internal readonly record struct SnapshotChunk(ulong To, LogPosition Position, long Offset, long Total, ReadOnlyMemory<byte> Data);

/// <summary>
/// Represents a snapshot chunk received from the leader. A chunk at offset 0 starts a new snapshot and discards any earlier chunks.
/// </summary>
/// <param name="Content">The log position and membership of the snapshot.</param>
/// <param name="Offset">The byte offset of the chunk in the snapshot. Each chunk starts where the previous chunk ended.</param>
/// <param name="Total">The total size of the snapshot, in bytes.</param>
/// <param name="Data">The contents of the chunk.</param>
internal readonly record struct ReceivedSnapshotChunk(SnapshotMetadata Content, long Offset, long Total, ReadOnlyMemory<byte> Data)
{
    /// <summary>Gets a value indicating whether this chunk completes the snapshot.</summary>
    /// <remarks>
    /// After the last chunk, the host must persist and load the snapshot, and then call <see cref="RaftCore.SnapshotInstalled"/> or
    /// <see cref="RaftCore.SnapshotFailed"/>. The node accepts no log entries until then.
    /// </remarks>
    public bool IsLast => Offset + Data.Length == Total;
}

/// <summary>Specifies the result of a leadership transfer, as seen by the leader that started the transfer.</summary>
internal enum TransferResult
{
    /// <summary>The transfer timed out or the target is no longer a voter. This node remains the leader.</summary>
    Aborted,

    /// <summary>This node stepped down. The new leader isn't necessarily known yet.</summary>
    SteppedDown,
}
