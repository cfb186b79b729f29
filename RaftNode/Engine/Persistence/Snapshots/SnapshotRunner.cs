using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Takes background snapshots, one at a time, by working in short time slices between commands.</summary>
/// <param name="state">The state shared by the databases.</param>
/// <param name="databases">The databases to write.</param>
/// <param name="settings">The RDB settings.</param>
/// <param name="time">The clock used to measure time slices.</param>
/// <param name="wake">A thread-safe callback that wakes the event loop so that it calls <see cref="Work"/>.</param>
/// <param name="startThread">A callback that starts the writer thread, or <see langword="null"/> to use a regular thread.</param>
internal sealed class SnapshotRunner(
    StoreState state,
    IReadOnlyList<Keyspace> databases,
    RdbSettings settings,
    TimeProvider time,
    Action wake,
    StartThread? startThread = null)
{
    /// <summary>The maximum length of a time slice, which limits the latency that a snapshot adds for clients.</summary>
    private static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The minimum length of a time slice. This ensures that the snapshot makes progress even when little time is spent on commands between
    /// slices.
    /// </summary>
    private static readonly TimeSpan MinSlice = TimeSpan.FromMilliseconds(0.25);

    private Snapshot? _snapshot;
    private SnapshotWriter? _writer;
    private Action<SnapshotResult>? _done;
    private bool _isAborted;
    private long _sliceEnd;

    public SaveProgress Progress { get; } = new();

    /// <summary>Gets a value indicating whether a snapshot is in progress.</summary>
    public bool IsRunning => _writer is not null;

    /// <summary>Gets the memory, in bytes, of deleted data that the current snapshot still needs, such as a flushed database.</summary>
    public long RetainedBytes => _snapshot?.RetainedBytes ?? 0;

    /// <summary>Starts a snapshot of the current data.</summary>
    /// <param name="open">
    /// A callback that opens the snapshot target. It runs on the writer thread and may throw an <see cref="IOException"/>.
    /// </param>
    /// <param name="auxiliary">The auxiliary fields to write to the file.</param>
    /// <param name="done">A callback that <see cref="Work"/> invokes with the result.</param>
    /// <param name="hasScripts">Whether to include the Raft group's loaded scripts.</param>
    /// <param name="version">The RDB version, or <see langword="null"/> to use the oldest version that can represent the data.</param>
    public void Begin(
        Func<ISnapshotTarget> open, IEnumerable<(string Name, string Value)> auxiliary, Action<SnapshotResult> done, bool hasScripts = true,
        int? version = null)
    {
        if (IsRunning)
        {
            throw new InvalidOperationException("Internal error: a snapshot is already in progress.");
        }

        _writer = new SnapshotWriter(open, settings, wake, startThread);
        Progress.Total = databases.Sum(database => (long)database.Count);
        _snapshot = new Snapshot(state, databases, settings, new SnapshotLimits(), auxiliary, _writer.Rent, hasScripts, version);
        _done = done;
        _isAborted = false;
        _sliceEnd = time.GetTimestamp();
    }

    /// <summary>Aborts the current snapshot, if there is one.</summary>
    public void Abort()
    {
        _isAborted = IsRunning;
        Cancel();
    }

    /// <summary>Aborts the current snapshot, waits for the writer thread to exit, and reports the result.</summary>
    public void Stop()
    {
        Abort();
        if (_writer is { } writer)
        {
            writer.Join();
            Finish(writer);
        }
    }

    /// <summary>
    /// Determines whether writes must be paused because too many old values of modified keys are waiting to be written to disk.
    /// </summary>
    /// <param name="maxBytes">The maximum memory, in bytes, that those old values may use.</param>
    public bool IsOverloaded(long maxBytes)
    {
        if (_snapshot is not { } snapshot || _writer is not { IsDone: false } writer)
        {
            return false;
        }

        QueueChunks(snapshot, writer);
        return writer.PendingBytes > SnapshotWriter.MaxPendingBytes + maxBytes;
    }

    /// <summary>Performs one time slice of snapshot work, if there is any.</summary>
    /// <returns>
    /// <see langword="true"/> if more work can be done immediately; <see langword="false"/> if there is no work or the <c>wake</c> callback
    /// will signal when there is.
    /// </returns>
    public bool Work()
    {
        if (_writer is not { } writer)
        {
            return false;
        }

        if (writer.IsDone)
        {
            Finish(writer);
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
    /// Runs one time slice. The slice is as long as the time spent on commands since the previous slice, within limits, so commands get
    /// about half of the time under load.
    /// </summary>
    private void Step(Snapshot snapshot, SnapshotWriter writer)
    {
        var start = time.GetTimestamp();
        var commands = time.GetElapsedTime(_sliceEnd, start);
        var slice = commands < MinSlice ? MinSlice : commands > MaxSlice ? MaxSlice : commands;
        while (!snapshot.IsDone && !writer.IsBehind && time.GetElapsedTime(start) < slice)
        {
            snapshot.Step();
            QueueChunks(snapshot, writer);
        }

        Progress.Written = snapshot.WrittenKeys;

        _sliceEnd = time.GetTimestamp();
    }

    private void QueueChunks(Snapshot snapshot, SnapshotWriter writer)
    {
        while (snapshot.TryTake(out var chunk))
        {
            writer.Write(chunk);
        }

        if (snapshot.IsDone)
        {
            writer.Complete();
            _snapshot = null;
        }
    }

    private void Cancel()
    {
        _snapshot?.Abort();
        _snapshot = null;
        _writer?.Cancel();
    }

    private void Finish(SnapshotWriter writer)
    {
        Cancel();
        _writer = null;
        var done = _done!;
        _done = null;
        Progress.Written = Progress.Total = 0;
        done(new SnapshotResult(writer.Error, _isAborted));
    }
}

/// <summary>Represents the result of a snapshot.</summary>
/// <param name="Error">The error that prevented the snapshot from being written, or <see langword="null"/>.</param>
/// <param name="IsAborted">Whether the snapshot was aborted.</param>
internal readonly record struct SnapshotResult(IOException? Error, bool IsAborted)
{
    /// <summary>Gets a value indicating whether the snapshot was committed successfully.</summary>
    public bool IsSuccess => Error is null && !IsAborted;
}
