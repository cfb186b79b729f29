using RaftNode.Raft.Core;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>A snapshot that is on the disk.</summary>
/// <param name="Content">The content of the snapshot, as far as Raft has to know it.</param>
/// <param name="DataLength">The length of the data, in bytes.</param>
internal sealed record StoredSnapshot(SnapshotContent Content, long DataLength);
