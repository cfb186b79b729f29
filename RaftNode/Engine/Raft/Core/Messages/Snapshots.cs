using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Messages;

/// <summary>The leader sends a part of a snapshot, to a member that lacks entries which the leader has no more (Raft paper 7).</summary>
/// <param name="From">The sender, the leader.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Position">The last entry whose effect the snapshot contains.</param>
/// <param name="Members">The members as of that entry: they replace those that the receiver has (F3).</param>
/// <param name="Offset">The position of the part in the snapshot, in bytes.</param>
/// <param name="Total">The length of the whole snapshot, in bytes.</param>
/// <param name="Data">The part; at the end it is empty, when the leader only asks how far the receiver is.</param>
internal sealed record SnapshotRequest(
    ulong From, ulong To, long Term, LogPosition Position, MemberSet Members, long Offset, long Total, ReadOnlyMemory<byte> Data)
    : RaftMessage(From, To, Term)
{
    public bool Equals(SnapshotRequest? other) =>
        other is not null && base.Equals(other) && Position == other.Position && Members.Equals(other.Members)
        && Offset == other.Offset && Total == other.Total && Data.Span.SequenceEqual(other.Data.Span);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Position, Offset, Total, Data.Length);
}

/// <summary>The progress of a snapshot that is being sent. The numbers stand on the wire and never change.</summary>
internal enum SnapshotProgress : byte
{
    /// <summary>Parts are missing, or all are there and it is being loaded.</summary>
    Receiving = 1,

    /// <summary>The receiver's log is as far as the snapshot, on disk.</summary>
    Installed = 2,

    /// <summary>The snapshot could not be loaded; another one is needed.</summary>
    Failed = 3,
}

/// <summary>Answers a <see cref="SnapshotRequest"/>.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver, the leader.</param>
/// <param name="Term">The sender's term.</param>
/// <param name="Position">The position of the snapshot.</param>
/// <param name="Progress">The progress of the snapshot.</param>
/// <param name="Offset">The number of bytes that the sender has, all from the first on: the next part begins there.</param>
internal sealed record SnapshotReply(ulong From, ulong To, long Term, LogPosition Position, SnapshotProgress Progress, long Offset)
    : RaftMessage(From, To, Term);
