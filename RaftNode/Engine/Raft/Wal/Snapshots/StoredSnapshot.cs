using RaftNode.Raft.Core;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>Describes a snapshot that is stored on disk.</summary>
/// <param name="Content">The Raft metadata of the snapshot.</param>
/// <param name="DataLength">The length of the snapshot data, in bytes.</param>
internal sealed record StoredSnapshot(SnapshotMetadata Content, long DataLength);
