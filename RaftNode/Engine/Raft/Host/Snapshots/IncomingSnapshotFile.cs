using RaftNode.Raft.Core;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host.Snapshots;

/// <summary>
/// Writes a snapshot received from the leader to disk. The Raft core doesn't deliver another snapshot until the result has been reported.
/// </summary>
internal sealed class IncomingSnapshotFile(SnapshotStore store, BackgroundWork background) : IDisposable
{
    private SnapshotDraft? _draft;

    /// <summary>
    /// Writes a chunk. The callback receives the exception if a write fails, or null once the entire snapshot is on disk.
    /// </summary>
    public void Write(ReceivedSnapshotChunk chunk, Action<IOException?> done)
    {
        try
        {
            if (chunk.Offset == 0)
            {
                Dispose();
                _draft = store.Begin(chunk.Content, isReceived: true);
            }

            // After a failure there is no temporary file, so the remaining chunks are ignored.
            _draft?.Stream.Write(chunk.Data.Span);
        }
        catch (IOException exception)
        {
            Dispose();
            done(exception);
        }

        if (chunk.IsLast && _draft is { } draft)
        {
            _draft = null;
            background.Begin(() => Commit(draft), done);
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
        catch (IOException exception)
        {
            return exception;
        }
    }
}
