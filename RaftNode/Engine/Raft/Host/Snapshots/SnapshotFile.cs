using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host.Snapshots;

/// <summary>
/// Represents the file of a snapshot in progress. A leader's data can be ahead of the commit index, so the writer thread waits until all
/// entries in the snapshot are committed before it completes the file.
/// </summary>
internal sealed class SnapshotFile(SnapshotStore store, SnapshotMetadata content) : ISnapshotTarget
{
    private readonly Lazy<SnapshotDraft> _draft = new(() => store.Begin(content, isReceived: false));
    private readonly ManualResetEventSlim _approved = new();

    public LogPosition Position => content.Position;

    public bool IsApproved => _approved.IsSet;

    public Stream Stream => _draft.Value.Stream;

    /// <summary>Signals that the snapshot's entries have been committed. Called on the event loop.</summary>
    public void Approve() => _approved.Set();

    public void Complete() => _draft.Value.Complete();

    public void WaitForApproval(CancellationToken cancellation) => _approved.Wait(cancellation);

    public void Commit() => _draft.Value.Commit();

    public void Dispose()
    {
        if (_draft.IsValueCreated)
        {
            _draft.Value.Dispose();
        }
    }
}
