namespace RaftNode.Server.Features.Replication.Import;

/// <summary>Tracks the imported data that the leader has executed but the group hasn't committed yet, for flow control.</summary>
internal sealed class ImportWindow
{
    /// <summary>
    /// The number of uncommitted bytes at which the replication link pauses. Reads wait for these bytes to commit, which takes about 50 ms
    /// at 10 MB/s.
    /// </summary>
    public const long MaxBytes = 512 * 1024;

    private readonly Queue<(long Index, ImportState State, long Bytes)> _proposed = new();
    private (ImportState? State, long Bytes) _last;
    private long _executedBytes;
    private long _committedBytes;

    public ImportState Committed { get; private set; } = ImportState.None;

    /// <summary>
    /// Gets whether the current leader has committed an import state. Until it has, <see cref="Committed"/> may be out of date.
    /// </summary>
    public bool IsCurrent { get; private set; }

    public bool HasCapacity => _executedBytes - _committedBytes < MaxBytes;

    public void AddBytes(long bytes) => _executedBytes += bytes;

    /// <summary>
    /// Records that the log up to <paramref name="index"/> contains the given import state and all bytes received so far.
    /// </summary>
    public void Propose(long index, ImportState state)
    {
        if (_last != (state, _executedBytes))
        {
            _last = (state, _executedBytes);
            _proposed.Enqueue((index, state, _executedBytes));
        }
    }

    public void Commit(long index)
    {
        while (_proposed.TryPeek(out var next) && next.Index <= index)
        {
            (_, Committed, _committedBytes) = _proposed.Dequeue();
            IsCurrent = true;
        }
    }

    /// <summary>Discards the uncommitted proposals, because a new leader may overwrite their entries.</summary>
    public void Reset(ImportState committed)
    {
        _proposed.Clear();
        IsCurrent = false;
        (Committed, _last, _committedBytes) = (committed, default, _executedBytes);
    }
}
