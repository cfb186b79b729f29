using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core;

/// <summary>A read is decided.</summary>
/// <param name="Token">The number of the read.</param>
/// <param name="IsConfirmed">Whether the read may be answered; if not, its client retries.</param>
/// <param name="Index">The index that has to be applied before the read is answered.</param>
internal readonly record struct ReadOutcome(long Token, bool IsConfirmed, long Index);

/// <summary>A part of this member's own snapshot is to be sent.</summary>
/// <param name="To">The receiver's id.</param>
/// <param name="Position">The snapshot that was the latest when the transfer began. It is needed until the transfer ends.</param>
/// <param name="Offset">The position of the part in the snapshot, in bytes.</param>
/// <param name="MaxBytes">The greatest length of the part, in bytes.</param>
internal readonly record struct SnapshotPartWanted(ulong To, LogPosition Position, long Offset, int MaxBytes);

/// <summary>A part of this member's own snapshot.</summary>
/// <param name="To">The receiver's id.</param>
/// <param name="Position">The position of the snapshot.</param>
/// <param name="Offset">The position of the part in the snapshot, in bytes.</param>
/// <param name="Total">The length of the whole snapshot.</param>
/// <param name="Data">The bytes of the part.</param>
internal readonly record struct SnapshotPart(ulong To, LogPosition Position, long Offset, long Total, ReadOnlyMemory<byte> Data);

/// <summary>A received part of a snapshot. Offset 0 begins a new snapshot, and drops the parts of an earlier one.</summary>
/// <param name="Content">The position and members of the snapshot.</param>
/// <param name="Offset">The position of the part in the snapshot, in bytes; it is where the last one ended.</param>
/// <param name="Total">The length of the whole snapshot.</param>
/// <param name="Data">The bytes of the part.</param>
internal readonly record struct SnapshotPartReceived(SnapshotContent Content, long Offset, long Total, ReadOnlyMemory<byte> Data)
{
    /// <summary>
    /// Then the snapshot is complete: it is to be brought to disk and loaded, and <see cref="RaftMember.SnapshotInstalled"/> or
    /// <see cref="RaftMember.SnapshotFailed"/> is to be called. The member takes no entries until then.
    /// </summary>
    public bool IsLast => Offset + Data.Length == Total;
}

/// <summary>The outcome of a transfer, as far as the old leader can know.</summary>
internal enum TransferEnd
{
    /// <summary>The transfer took too long, or the target is gone; this member leads on.</summary>
    Aborted,

    /// <summary>This member no longer leads. The next leader is known soon.</summary>
    SteppedDown,
}
