using RaftNode.Raft.Core;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host.Snapshots;

/// <summary>Stores the snapshot that arrives from the leader. The core hands out no other one until the outcome is reported.</summary>
internal sealed class ReceivedFile(SnapshotStore store, BackgroundWork background) : IDisposable
{
    private SnapshotDraft? _draft;

    /// <summary>Takes a part. The callback gets the failure, or null once the whole snapshot is on the disk.</summary>
    public void Take(SnapshotPartReceived part, Action<IOException?> ended)
    {
        try
        {
            if (part.Offset == 0)
            {
                Dispose();
                _draft = store.Begin(part.Content, isReceived: true);
            }

            // Parts that follow a failure have no draft.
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

    /// <summary>Drops an incomplete snapshot.</summary>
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
