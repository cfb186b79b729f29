using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core;

/// <summary>Represents the state that a node recovered from disk at startup.</summary>
/// <param name="HardState">The persisted term, vote and repair target.</param>
/// <param name="Snapshot">
/// The metadata of the latest snapshot. Its position is <see cref="LogPosition.Origin"/> if there is no snapshot.
/// </param>
/// <param name="Start">
/// The position immediately before the first log entry. This is the snapshot position, or an earlier position if older entries were
/// retained for followers.
/// </param>
/// <param name="Entries">
/// The consecutive entries that follow <paramref name="Start"/> and <see cref="Outline"/>. The log ends at or after the snapshot position.
/// </param>
internal sealed record RecoveredState(HardState HardState, SnapshotMetadata Snapshot, LogPosition Start, IReadOnlyList<LogEntry> Entries)
{
    /// <summary>
    /// The term of the bootstrap entry in a new Raft group. This term has no leader, because the first election starts the next term.
    /// </summary>
    public const long BootstrapTerm = 1;

    /// <summary>
    /// Gets a summary of the older entries that weren't loaded into memory. It contains the first entry of each term, every membership
    /// change, and the last of those older entries.
    /// </summary>
    public IReadOnlyList<LogEntry> Outline { get; init; } = [];

    /// <summary>
    /// Gets the initial state of a node that joins an existing group. The node has no membership and waits to be contacted by the leader.
    /// </summary>
    public static RecoveredState Empty { get; } = new(default, SnapshotMetadata.None, LogPosition.Origin, []);

    /// <summary>
    /// Creates the bootstrap state for a new Raft group. All initial nodes start with the same log entry, which lists the initial
    /// membership. Nodes that join later learn that membership from the log.
    /// </summary>
    public static RecoveredState Bootstrap(MemberSet members) => new(
        new HardState(BootstrapTerm, Vote: 0, LogPosition.Origin),
        SnapshotMetadata.None,
        LogPosition.Origin,
        [new LogEntry(new LogPosition(BootstrapTerm, 1), EntryKind.Members, MemberSetCodec.Encode(members))]);
}
