using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core;

/// <summary>Represents the Raft metadata of a snapshot.</summary>
/// <param name="Position">The position of the last log entry included in the snapshot.</param>
/// <param name="Members">The membership as of that entry.</param>
internal sealed record SnapshotMetadata(LogPosition Position, MemberSet Members)
{
    /// <summary>Gets the value that indicates that there is no snapshot.</summary>
    public static SnapshotMetadata None { get; } = new(LogPosition.Origin, MemberSet.Empty);
}
