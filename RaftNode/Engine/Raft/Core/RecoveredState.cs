using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core;

/// <summary>The state that a member had on disk when it was started.</summary>
/// <param name="HardState">The term, the vote, and the position to reach after damage.</param>
/// <param name="Snapshot">The content of the latest snapshot; its position is <see cref="LogPosition.Origin"/> when there is none.</param>
/// <param name="Start">
/// The position before the first of the entries: that of the snapshot, or a lower one when entries below it were kept for others.
/// </param>
/// <param name="Entries">
/// The consecutive entries after <paramref name="Start"/> and <see cref="Outline"/>. The log ends at the snapshot or above it.
/// </param>
internal sealed record RecoveredState(HardState HardState, SnapshotContent Snapshot, LogPosition Start, IReadOnlyList<LogEntry> Entries)
{
    /// <summary>The term of a group's first entry. It has no leader: the first election begins the next one.</summary>
    public const long FoundingTerm = 1;

    /// <summary>
    /// A summary of the entries that don't fit in memory: the first one of each term, each membership change, and the last one.
    /// </summary>
    public IReadOnlyList<LogEntry> Outline { get; init; } = [];

    /// <summary>The state of a joining member. It knows no members and waits for a leader's message.</summary>
    public static RecoveredState Empty { get; } = new(default, SnapshotContent.None, LogPosition.Origin, []);

    /// <summary>
    /// The first start of a new cluster: all its first members begin with the same entry, which names them. So members that join
    /// later learn of the first ones through the log alone.
    /// </summary>
    public static RecoveredState Founding(MemberSet members) => new(
        new HardState(FoundingTerm, Vote: 0, LogPosition.Origin),
        SnapshotContent.None,
        LogPosition.Origin,
        [new LogEntry(new LogPosition(FoundingTerm, 1), EntryKind.Members, MemberSetCodec.Encode(members))]);
}
