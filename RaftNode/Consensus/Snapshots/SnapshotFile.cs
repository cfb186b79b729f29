using RaftNode.Persistence.ConsensusLog.Snapshots;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft;
using RaftNode.Raft.Log;

namespace RaftNode.Consensus.Snapshots;

/// <summary>
/// The file of a running snapshot. A leader's data is ahead of the commit index, so the writing thread waits until all entries in the
/// snapshot are committed.
/// </summary>
internal sealed class SnapshotFile(SnapshotStore store, SnapshotContent content) : ISnapshotTarget
{
    private readonly Lazy<SnapshotDraft> _draft = new(() => store.Begin(content, isReceived: false));
    private readonly ManualResetEventSlim _decided = new();
    private volatile bool _isCommitted;

    public LogPosition Position => content.Position;

    public bool IsDecided => _decided.IsSet;

    public Stream Stream => _draft.Value.Stream;

    /// <summary>Reports once, from the event loop, whether the snapshot's entries were committed or replaced.</summary>
    public void Decide(bool isCommitted)
    {
        if (!_decided.IsSet)
        {
            _isCommitted = isCommitted;
            _decided.Set();
        }
    }

    /// <summary>Returns once the file is on the disk and its entries are committed.</summary>
    /// <exception cref="IOException">The write has failed, or the entries were replaced.</exception>
    public void Complete()
    {
        _draft.Value.Complete();
        _decided.Wait();
        if (!_isCommitted)
        {
            throw new IOException("The snapshot has entries that were never agreed upon");
        }
    }

    public void Commit() => _draft.Value.Commit();

    public void Dispose()
    {
        if (_draft.IsValueCreated)
        {
            _draft.Value.Dispose();
        }
    }
}
