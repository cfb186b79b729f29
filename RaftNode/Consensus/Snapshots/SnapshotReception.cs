using System.Collections.Concurrent;
using RaftNode.Persistence.ConsensusLog.Snapshots;
using RaftNode.Raft;
using RaftNode.Raft.Log;

namespace RaftNode.Consensus.Snapshots;

/// <summary>A snapshot that arrives from the leader. It counts once all of it is on the disk.</summary>
internal sealed class SnapshotReception(SnapshotStore store, IGroupEnvironment environment) : IDisposable
{
    private SnapshotDraft? _draft;
    private ConcurrentQueue<IOException?> _outcome = new();

    public LogPosition Position { get; private set; }

    /// <summary>Takes a part.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Take(SnapshotPartReceived part)
    {
        if (part.Offset == 0)
        {
            Dispose();
            Position = part.Content.Position;
            _draft = store.Begin(part.Content, isReceived: true);
        }

        if (_draft is not { } draft)
        {
            // A part before it could not be kept, and its sender was told so.
            return;
        }

        draft.Stream.Write(part.Data.Span);
        if (part.IsLast)
        {
            _draft = null;

            // Each snapshot has its own queue, so the late outcome of an earlier one is not taken for this one's.
            var outcome = _outcome = new();
            environment.RunInBackground(() => outcome.Enqueue(Commit(draft)));
        }
    }

    /// <summary>Takes the result of storing the snapshot; false until there is one.</summary>
    public bool TryEnd(out IOException? problem) => _outcome.TryDequeue(out problem);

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
