using RaftNode.Persistence.ConsensusLog.Snapshots;
using RaftNode.Raft;
using RaftNode.Raft.Log;

namespace RaftNode.Consensus.Snapshots;

/// <summary>A snapshot that arrives from the leader. It counts once all of it is on the disk.</summary>
internal sealed class SnapshotReception(SnapshotStore store, IGroupEnvironment environment) : IDisposable
{
    private SnapshotDraft? _draft;
    private Ending? _ending;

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
            var ending = _ending = new Ending();
            environment.RunInBackground(() => ending.Commit(draft));
        }
    }

    /// <summary>Takes the result of storing the snapshot; false until there is one.</summary>
    public bool TryEnd(out IOException? problem)
    {
        problem = _ending?.Problem;
        if (_ending is not { IsOver: true })
        {
            return false;
        }

        _ending = null;
        return true;
    }

    /// <summary>Drops an incomplete snapshot.</summary>
    public void Dispose()
    {
        _draft?.Dispose();
        _draft = null;
    }

    private sealed class Ending
    {
        private volatile bool _isOver;

        public bool IsOver => _isOver;

        public IOException? Problem { get; private set; }

        public void Commit(SnapshotDraft draft)
        {
            try
            {
                using (draft)
                {
                    draft.Commit();
                }
            }
            catch (IOException problem)
            {
                Problem = problem;
            }

            _isOver = true;
        }
    }
}
