using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Messages;

/// <summary>
/// Sends a snapshot chunk to a follower that needs entries that the leader no longer has (InstallSnapshot, Raft paper 7).
/// </summary>
/// <param name="From">The leader's ID.</param>
/// <param name="To">The follower's ID.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Position">The position of the last log entry included in the snapshot.</param>
/// <param name="Members">The membership as of that entry. It replaces the follower's membership.</param>
/// <param name="Offset">The byte offset of the chunk in the snapshot.</param>
/// <param name="Total">The total size of the snapshot, in bytes.</param>
/// <param name="Data">The contents of the chunk. After the last chunk, the leader sends empty chunks to poll the follower's status.</param>
internal sealed record SnapshotRequest(
    ulong From, ulong To, long Term, LogPosition Position, MemberSet Members, long Offset, long Total, ReadOnlyMemory<byte> Data)
    : RaftMessage(From, To, Term)
{
    public bool Equals(SnapshotRequest? other) =>
        other is not null && base.Equals(other) && Position == other.Position && Members.Equals(other.Members)
        && Offset == other.Offset && Total == other.Total && Data.Span.SequenceEqual(other.Data.Span);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Position, Offset, Total, Data.Length);
}

/// <summary>Specifies the status of a snapshot transfer. The numeric values are sent over the network, so they must not change.</summary>
internal enum SnapshotProgress : byte
{
    /// <summary>The follower is still receiving or loading the snapshot.</summary>
    Receiving = 1,

    /// <summary>The follower has persisted its state up to at least the snapshot position.</summary>
    Installed = 2,

    /// <summary>The follower couldn't store or load the snapshot, so the leader must start a new transfer.</summary>
    Failed = 3,
}

/// <summary>Represents the reply to a <see cref="SnapshotRequest"/>.</summary>
/// <param name="From">The follower's ID.</param>
/// <param name="To">The leader's ID.</param>
/// <param name="Term">The follower's current term.</param>
/// <param name="Position">The log position of the snapshot.</param>
/// <param name="Progress">The status of the transfer.</param>
/// <param name="Offset">The number of bytes received so far. The next chunk starts at this offset.</param>
internal sealed record SnapshotReply(ulong From, ulong To, long Term, LogPosition Position, SnapshotProgress Progress, long Offset)
    : RaftMessage(From, To, Term);
