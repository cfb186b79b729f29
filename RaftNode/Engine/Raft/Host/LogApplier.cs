using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host;

/// <summary>Applies log entries to the state machine and tracks the applied position.</summary>
/// <remarks>
/// A follower applies only committed entries. A leader executes commands before it proposes their changes, so its data reflects its entire
/// log. If a leader is deposed and its log is truncated, the data is reloaded.
/// </remarks>
internal sealed class LogApplier(RaftCore core, IStateMachine data, SnapshotStore store, TimeProvider time) : IDisposable
{
    /// <summary>The maximum time to spend applying entries before yielding to clients and other nodes.</summary>
    private static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(5);

    /// <summary>The maximum number of bytes of entries to read from the log at a time.</summary>
    private const long ReadBytes = 1 << 20;

    private ISnapshotLoad? _load;
    private LogPosition _loading;

    /// <summary>
    /// Indicates that the last chunk of a large request was just applied. Applying pauses at that point so that a snapshot can start.
    /// </summary>
    private bool _mayTakeSnapshot;

    /// <summary>
    /// The position of the last entry whose pub/sub messages were published. The initial value is the end of the log at startup.
    /// </summary>
    private LogPosition _published = core.Last;

    /// <summary>Gets the position of the last entry applied to the data.</summary>
    public LogPosition Position { get; private set; } = core.Snapshot.Position;

    public bool IsLoading => _load is not null;

    /// <summary>Gets or sets the total size of the entries applied since the last snapshot, in bytes.</summary>
    public long BytesSinceSnapshot { get; set; }

    /// <summary>
    /// Gets a value indicating whether only some of the chunks of a large request have been applied. A snapshot taken now would lose those
    /// chunks.
    /// </summary>
    public bool HasPartialRequest { get; private set; }

    /// <summary>Gets the exception that caused a snapshot to fail to load, or null. The data is empty after a failed load.</summary>
    public Exception? LoadError { get; private set; }

    /// <summary>
    /// Gets a value indicating whether all available entries have been applied: the committed entries on a follower, or the entire log on a
    /// leader.
    /// </summary>
    public bool IsComplete => _load is null && LoadError is null && Position.Index >= Limit;

    /// <summary>
    /// Gets a value indicating whether the data contains only committed changes. A deposed leader's data can contain uncommitted changes.
    /// </summary>
    public bool IsCommitted => !IsLoading && Position.Index <= core.Commit && core.Has(Position);

    private long Limit => core.Role == RaftRole.Leader ? core.Last.Index : core.Commit;

    /// <summary>Advances the applied position past an entry that the leader executed before proposing it.</summary>
    public void RecordProposed(LogPosition position, ReadOnlyMemory<byte> payload)
    {
        Invariant.Assert(position.Index == Position.Index + 1, "a proposed entry directly follows the last applied entry");
        Position = position;
        BytesSinceSnapshot += payload.Length;
        TrackChunk(payload.Span);
    }

    /// <summary>Applies pending entries, or continues loading a snapshot, for one time slice.</summary>
    /// <returns>True if the next event loop iteration should continue the work immediately.</returns>
    /// <exception cref="IOException">The log can't be read.</exception>
    /// <exception cref="Entries.EntryException">An entry can't be applied.</exception>
    public bool Step()
    {
        var start = time.GetTimestamp();
        _mayTakeSnapshot = false;
        while (!IsComplete && LoadError is null)
        {
            if (_load is { } load)
            {
                Load(load);
            }
            else if (core.Role != RaftRole.Leader && data.IsSnapshotOverloaded)
            {
                // Wait for the snapshot writer, which wakes the event loop when it has caught up.
                return false;
            }
            else
            {
                ApplyBatch();
            }

            if (time.GetElapsedTime(start) >= MaxSlice || _mayTakeSnapshot)
            {
                break;
            }
        }

        return !IsComplete;
    }

    /// <summary>
    /// Reports the highest committed and applied index to the Raft core. Nothing is reported if another leader has overwritten the last
    /// applied entry.
    /// </summary>
    public void ReportApplied()
    {
        if (_load is null && core.Has(Position) && Math.Min(Position.Index, core.Commit) is var index && index > core.Applied)
        {
            core.ReportApplied(index);
        }
    }

    /// <summary>Starts replacing the data with the contents of a snapshot.</summary>
    /// <exception cref="IOException">The snapshot can't be read.</exception>
    public void BeginLoad(LogPosition snapshot)
    {
        Rewind();
        _loading = snapshot;
        _load = data.BeginLoad(store.OpenRead(snapshot) ?? throw new IOException($"The snapshot at {snapshot} is missing"));
    }

    /// <summary>Reloads the data from the latest snapshot to discard changes that were never committed.</summary>
    /// <exception cref="IOException">The latest snapshot can't be read.</exception>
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
        (LoadError, Position, HasPartialRequest) = (null, LogPosition.Origin, false);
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
        catch (Exception exception) when (exception is RdbException or IOException)
        {
            LoadError = exception;
        }

        Dispose();
    }

    private void ApplyBatch()
    {
        var entries = core.Read(Position.Index + 1, ReadBytes)
            ?? throw new IOException($"Failed to read the Raft log entries after {Position} from disk");
        foreach (var entry in entries)
        {
            if (entry.Index > Limit)
            {
                break;
            }

            if (entry.Kind == EntryKind.Data)
            {
                if (data.Prepare(entry.Payload))
                {
                    return;
                }

                var publish = ShouldPublish(entry);
                _published = publish ? entry.Position : _published;
                var spans = publish ? EntrySpans.Begin("apply", entry, time) : [];
                data.Execute(entry.Payload, publish);
                EntrySpans.End(spans);
            }

            var hadPartialRequest = HasPartialRequest;
            Position = entry.Position;
            BytesSinceSnapshot += entry.Size;
            TrackChunk(entry);
            if (hadPartialRequest && !HasPartialRequest)
            {
                _mayTakeSnapshot = true;
                return;
            }
        }
    }

    private void TrackChunk(LogEntry entry)
    {
        if (entry.Kind == EntryKind.Data)
        {
            TrackChunk(entry.Payload.Span);
        }
        else if (entry.Kind == EntryKind.TermStart && HasPartialRequest)
        {
            // A new term has started, so discard the chunks that the previous leader sent.
            HasPartialRequest = false;
            data.Execute(EntryChunk.CreateEnd(data.Time), publish: false);
        }
    }

    private void TrackChunk(ReadOnlySpan<byte> payload) =>
        HasPartialRequest = EntryChunk.IsChunk(payload) ? EntryChunk.GetTotal(payload) > 0 : HasPartialRequest;

    /// <summary>
    /// Determines whether an entry's pub/sub messages still need to be published. This includes entries that a deposed leader executed
    /// before they were committed, because subscribers haven't seen those messages.
    /// </summary>
    private bool ShouldPublish(LogEntry entry) => entry.Index > core.Applied && entry.Position > _published;
}
