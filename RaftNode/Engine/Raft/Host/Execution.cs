using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host;

/// <summary>
/// The progress of the data through the log. A follower executes what is committed. A leader has executed all of its log, since it executes
/// first and proposes then; should it be deposed and the end of its log be cut off, the data is loaded again.
/// </summary>
internal sealed class Execution(RaftMember core, IGroupData data, SnapshotStore store, TimeProvider time) : IDisposable
{
    /// <summary>The longest time for which clients and other members may wait for the execution without a break.</summary>
    private static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(5);

    /// <summary>The bytes of entries that are read from the log at a time.</summary>
    private const long ReadBytes = 1 << 20;

    private ISnapshotLoad? _load;
    private LogPosition _loading;

    /// <summary>Whether the last chunk of a request has just passed. Execution pauses there, so that a snapshot can begin.</summary>
    private bool _mayTakeSnapshot;

    /// <summary>The last entry that subscribers have seen, or that was in the log at the start.</summary>
    private LogPosition _announced = core.Last;

    /// <summary>The last entry whose effect the data has.</summary>
    public LogPosition Position { get; private set; } = core.Snapshot.Position;

    public bool IsLoading => _load is not null;

    /// <summary>The size of the entries that were executed since the last snapshot, in bytes.</summary>
    public long BytesSinceSnapshot { get; set; }

    /// <summary>Whether a long request is only partly in the log. A snapshot taken now would lack its first chunks.</summary>
    public bool IsWithinChunks { get; private set; }

    /// <summary>The reason why a snapshot failed to load, or null. The data is empty then.</summary>
    public Exception? LoadProblem { get; private set; }

    /// <summary>Whether a follower has executed all committed entries, or a leader its whole log.</summary>
    public bool IsComplete => _load is null && LoadProblem is null && Position.Index >= Limit;

    /// <summary>Whether the data holds only committed changes. A deposed leader's may hold more.</summary>
    public bool IsAgreed => !IsLoading && Position.Index <= core.Commit && core.Has(Position);

    private long Limit => core.Role == RaftRole.Leader ? core.Last.Index : core.Commit;

    /// <summary>Notes an entry that the leader has executed before proposing it.</summary>
    public void NoteProposed(LogPosition position, ReadOnlyMemory<byte> payload)
    {
        Invariant.Holds(position.Index == Position.Index + 1, "a leader proposes what follows the last that it has executed");
        Position = position;
        BytesSinceSnapshot += payload.Length;
        NoteChunk(payload.Span);
    }

    /// <summary>Executes some more, if there is more.</summary>
    /// <returns>Whether the next round should go on with it at once.</returns>
    /// <exception cref="IOException">The log cannot be read.</exception>
    /// <exception cref="Entries.EntryException">An entry cannot be executed.</exception>
    public bool Step()
    {
        var start = time.GetTimestamp();
        _mayTakeSnapshot = false;
        while (!IsComplete && LoadProblem is null)
        {
            if (_load is { } load)
            {
                Load(load);
            }
            else if (core.Role != RaftRole.Leader && data.IsSnapshotOverloaded)
            {
                // The snapshot's writer wakes the event loop when it has caught up.
                return false;
            }
            else
            {
                ExecuteSome();
            }

            if (time.GetElapsedTime(start) >= MaxSlice || _mayTakeSnapshot)
            {
                break;
            }
        }

        return !IsComplete;
    }

    /// <summary>Reports to the core how far committed entries are executed. Entries that replaced executed ones are not.</summary>
    public void NoteApplied()
    {
        if (_load is null && core.Has(Position) && Math.Min(Position.Index, core.Commit) is var index && index > core.Applied)
        {
            core.NoteApplied(index);
        }
    }

    /// <summary>Begins to replace the data with a snapshot.</summary>
    /// <exception cref="IOException">The snapshot cannot be read.</exception>
    public void BeginLoad(LogPosition snapshot)
    {
        Rewind();
        _loading = snapshot;
        _load = data.BeginLoad(store.OpenRead(snapshot) ?? throw new IOException($"The snapshot up to {snapshot} is gone"));
    }

    /// <summary>Starts again from the latest snapshot, since the data holds changes that were never committed.</summary>
    /// <exception cref="IOException">The latest snapshot cannot be read.</exception>
    public void Rebuild()
    {
        if (core.Snapshot.Position != LogPosition.Origin)
        {
            BeginLoad(core.Snapshot.Position);
            return;
        }

        Rewind();
        data.Clear();
        BytesSinceSnapshot = 0;
    }

    public void Dispose()
    {
        _load?.Dispose();
        _load = null;
    }

    private void Rewind()
    {
        Dispose();
        (LoadProblem, Position, IsWithinChunks) = (null, LogPosition.Origin, false);
    }

    private void Load(ISnapshotLoad load)
    {
        try
        {
            if (load.Step())
            {
                return;
            }

            Position = _loading;
            BytesSinceSnapshot = 0;
        }
        catch (Exception problem) when (problem is RdbException or IOException)
        {
            LoadProblem = problem;
        }

        Dispose();
    }

    private void ExecuteSome()
    {
        var entries = core.Read(Position.Index + 1, ReadBytes)
            ?? throw new IOException($"The entries of the log after {Position} cannot be read from the disk");
        foreach (var entry in entries)
        {
            if (entry.Index > Limit)
            {
                break;
            }

            if (entry.Kind == EntryKind.Data)
            {
                if (data.CopySome(entry.Payload))
                {
                    return;
                }

                var isNews = IsNews(entry);
                _announced = isNews ? entry.Position : _announced;
                var spans = isNews ? EntrySpans.Begin("apply", entry, time) : [];
                data.Execute(entry.Payload, isNews);
                EntrySpans.End(spans);
            }

            var wasWithinChunks = IsWithinChunks;
            Position = entry.Position;
            BytesSinceSnapshot += entry.Size;
            NoteChunk(entry);
            if (wasWithinChunks && !IsWithinChunks)
            {
                _mayTakeSnapshot = true;
                return;
            }
        }
    }

    private void NoteChunk(LogEntry entry)
    {
        if (entry.Kind == EntryKind.Data)
        {
            NoteChunk(entry.Payload.Span);
        }
        else if (entry.Kind == EntryKind.TermStart && IsWithinChunks)
        {
            // The chunks of a former leader are not needed any more.
            IsWithinChunks = false;
            data.Execute(EntryChunk.End(data.Time), isNews: false);
        }
    }

    private void NoteChunk(ReadOnlySpan<byte> payload) =>
        IsWithinChunks = EntryChunk.Is(payload) ? EntryChunk.TotalOf(payload) > 0 : IsWithinChunks;

    /// <summary>Whether subscribers have yet to see an entry. They saw nothing of a deposed leader's uncommitted entries.</summary>
    private bool IsNews(LogEntry entry) => entry.Index > core.Applied && entry.Position > _announced;
}
