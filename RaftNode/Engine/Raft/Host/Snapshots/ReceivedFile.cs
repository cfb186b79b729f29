using RaftNode.Raft.Core;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host.Snapshots;

/// <summary>
/// Writes a snapshot received from the leader to disk. The Raft core doesn't deliver another snapshot until the result has been reported.
/// </summary>
internal sealed class ReceivedFile(SnapshotStore store, BackgroundWork background) : IDisposable
{
    private SnapshotDraft? _draft;

    /// <summary>
    /// Writes a chunk. The callback receives the exception if a write fails, or null once the entire snapshot is on disk.
    /// </summary>
    public void Take(SnapshotPartReceived part, Action<IOException?> ended)
    {
        try
        {
            if (part.Offset == 0)
            {
                Dispose();
                _draft = store.Begin(part.Content, isReceived: true);
            }

            // After a failure there is no temporary file, so the remaining chunks are ignored.
            _draft?.Stream.Write(part.Data.Span);
        }
        catch (IOException problem)
        {
            Dispose();
            ended(problem);
        }

        if (part.IsLast && _draft is { } draft)
        {
            _draft = null;
            background.Begin(() => Commit(draft), ended);
        }
    }

    /// <summary>Discards the partially received snapshot, if any.</summary>
    public void Dispose()
    {
        _draft?.Dispose();
        _draft = null;
    }

    private static IOException? Commit(SnapshotDraft draft)
    {
        try
        {
            using var file = draft;
            file.Commit();
            return null;
        }
        catch (IOException problem)
        {
            return problem;
        }
    }
}
