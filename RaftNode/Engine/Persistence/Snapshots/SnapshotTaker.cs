using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Takes snapshots, one at a time, in slices between the commands.</summary>
/// <param name="state">The state that the databases share.</param>
/// <param name="databases">The databases that are written.</param>
/// <param name="settings">The settings for RDB files.</param>
/// <param name="time">Measures the slices.</param>
/// <param name="wake">Makes the thread that executes commands call <see cref="Work"/>; any thread may call it.</param>
/// <param name="startThread">Starts the thread that writes; null for one of the system's.</param>
internal sealed class SnapshotTaker(
    StoreState state,
    IReadOnlyList<Keyspace> databases,
    RdbSettings settings,
    TimeProvider time,
    Action wake,
    StartThread? startThread = null)
{
    /// <summary>The longest slice: as much as a client may notice.</summary>
    private static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(1);

    /// <summary>The shortest slice. It applies even when commands take less time between slices, so that a snapshot ends.</summary>
    private static readonly TimeSpan MinSlice = TimeSpan.FromMilliseconds(0.25);

    private Snapshot? _snapshot;
    private SnapshotWriter? _writer;
    private Action<SnapshotResult>? _done;
    private bool _isAborted;
    private long _sliceEnd;

    public SavingProgress Progress { get; } = new();

    /// <summary>Whether one is being taken.</summary>
    public bool IsRunning => _writer is not null;

    /// <summary>The memory of deleted values that the running snapshot still needs, such as a flushed database.</summary>
    public long KeptBytes => _snapshot?.KeptBytes ?? 0;

    /// <summary>Whether the one that is being taken has been given up, and only its end is waited for.</summary>
    public bool IsEnding => IsRunning && _snapshot is null;

    /// <summary>Begins a snapshot of the data of this moment.</summary>
    /// <param name="open">Opens the target. It is called on another thread, and may throw an <see cref="IOException"/>.</param>
    /// <param name="auxiliary">The auxiliary fields of the file.</param>
    /// <param name="done">Called by <see cref="Work"/> with the outcome.</param>
    /// <param name="hasScripts">Whether a group's loaded scripts are written.</param>
    /// <param name="version">The RDB version, or null for the oldest one that stores the data.</param>
    public void Begin(
        Func<ISnapshotTarget> open, IEnumerable<(string Name, string Value)> auxiliary, Action<SnapshotResult> done, bool hasScripts = true,
        int? version = null)
    {
        if (IsRunning)
        {
            throw new InvalidOperationException("Two snapshots are not taken at once: this is a defect of the server.");
        }

        _writer = new SnapshotWriter(open, settings, wake, startThread);
        Progress.Total = databases.Sum(database => (long)database.Count);
        _snapshot = new Snapshot(state, databases, settings, new SnapshotLimits(), auxiliary, _writer.Rent, hasScripts, version);
        _done = done;
        _isAborted = false;
        _sliceEnd = time.GetTimestamp();
    }

    /// <summary>Aborts the running snapshot, if there is one.</summary>
    public void Abort()
    {
        _isAborted = IsRunning;
        GiveUp();
    }

    /// <summary>Works as <see cref="Abort"/> does, and waits until the snapshot is cleaned up and its end is reported.</summary>
    public void Stop()
    {
        Abort();
        if (_writer is { } writer)
        {
            writer.Join();
            End(writer);
        }
    }

    /// <summary>Returns whether writes must wait because the old values of changed keys aren't on disk yet.</summary>
    /// <param name="maxBytes">The most memory that those old values may take.</param>
    public bool IsOverloaded(long maxBytes)
    {
        if (_snapshot is not { } snapshot || _writer is not { IsDone: false } writer)
        {
            return false;
        }

        HandOn(snapshot, writer);
        return writer.PendingBytes > SnapshotWriter.MaxPendingBytes + maxBytes;
    }

    /// <summary>Does a slice of the work, if there is any.</summary>
    /// <returns>Whether there is more to do at once; else there is nothing to do, or <c>wake</c> will be called.</returns>
    public bool Work()
    {
        if (_writer is not { } writer)
        {
            return false;
        }

        if (writer.IsDone)
        {
            End(writer);
            return false;
        }

        if (_snapshot is not { } snapshot)
        {
            return false;
        }

        Step(snapshot, writer);
        return !snapshot.IsDone && !writer.IsBehind;
    }

    /// <summary>
    /// Works for as long as the commands took since the last slice, so that these get half of the time where they want it.
    /// </summary>
    private void Step(Snapshot snapshot, SnapshotWriter writer)
    {
        var start = time.GetTimestamp();
        var commands = time.GetElapsedTime(_sliceEnd, start);
        var slice = commands < MinSlice ? MinSlice : commands > MaxSlice ? MaxSlice : commands;
        while (!snapshot.IsDone && !writer.IsBehind && time.GetElapsedTime(start) < slice)
        {
            snapshot.Step();
            HandOn(snapshot, writer);
        }

        Progress.Written = snapshot.WrittenKeys;

        _sliceEnd = time.GetTimestamp();
    }

    private void HandOn(Snapshot snapshot, SnapshotWriter writer)
    {
        while (snapshot.TryTake(out var piece))
        {
            writer.Write(piece);
        }

        if (snapshot.IsDone)
        {
            writer.Complete();
            _snapshot = null;
        }
    }

    private void GiveUp()
    {
        _snapshot?.Abort();
        _snapshot = null;
        _writer?.Cancel();
    }

    private void End(SnapshotWriter writer)
    {
        GiveUp();
        _writer = null;
        var done = _done!;
        _done = null;
        Progress.Written = Progress.Total = 0;
        done(new SnapshotResult(writer.Problem, _isAborted));
    }
}

/// <summary>The outcome of a snapshot.</summary>
/// <param name="Problem">Why it could not be written; else null.</param>
/// <param name="IsAborted">Whether the snapshot was given up.</param>
internal readonly record struct SnapshotResult(IOException? Problem, bool IsAborted)
{
    /// <summary>Whether the snapshot was committed.</summary>
    public bool IsWhole => Problem is null && !IsAborted;
}
