using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core;

/// <summary>The content of a snapshot, as far as Raft has to know it.</summary>
/// <param name="Position">The last entry whose effect it contains.</param>
/// <param name="Members">The members as of that entry.</param>
internal sealed record SnapshotContent(LogPosition Position, MemberSet Members)
{
    /// <summary>There is no snapshot: the log begins with its first entry.</summary>
    public static SnapshotContent None { get; } = new(LogPosition.Origin, MemberSet.Empty);
}
