using RaftNode.Raft.Log;

namespace RaftNode.Raft;

/// <summary>A read is decided.</summary>
/// <param name="Token">Which one.</param>
/// <param name="IsConfirmed">Whether it may be answered; when not, its client asks again.</param>
/// <param name="Index">The index that has to be applied before the read is answered.</param>
internal readonly record struct ReadOutcome(long Token, bool IsConfirmed, long Index);

/// <summary>A part of this member's own snapshot is to be sent.</summary>
/// <param name="To">The receiver's id.</param>
/// <param name="Position">Which snapshot: it was this member's latest when the sending began, and stays needed until it ends.</param>
/// <param name="Offset">The position of the part in the snapshot, in bytes.</param>
/// <param name="MaxBytes">The greatest length of the part, in bytes.</param>
internal readonly record struct SnapshotPartWanted(ulong To, LogPosition Position, long Offset, int MaxBytes);

/// <summary>A part of this member's own snapshot.</summary>
/// <param name="To">The receiver's id.</param>
/// <param name="Position">Which snapshot.</param>
/// <param name="Offset">The position of the part in the snapshot, in bytes.</param>
/// <param name="Total">The length of the whole snapshot.</param>
/// <param name="Data">Its bytes.</param>
internal readonly record struct SnapshotPart(ulong To, LogPosition Position, long Offset, long Total, ReadOnlyMemory<byte> Data);

/// <summary>A part of a snapshot came. One at offset 0 begins a new snapshot: what was received of another one is dropped.</summary>
/// <param name="Content">Which snapshot.</param>
/// <param name="Offset">The position of the part in the snapshot, in bytes; it is where the last one ended.</param>
/// <param name="Total">The length of the whole snapshot.</param>
/// <param name="Data">Its bytes.</param>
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
