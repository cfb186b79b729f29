namespace RaftNode.Server.Features.Replication.Import;

/// <summary>The part of an import that the leader has executed and the group has not committed yet.</summary>
internal sealed class ImportWindow
{
    /// <summary>The link pauses at so many uncommitted bytes. Reads wait behind them: 50 ms at 10 MB a second.</summary>
    public const long MaxBytes = 512 * 1024;

    private readonly Queue<(long Index, ImportState State, long Bytes)> _proposed = new();
    private (ImportState? State, long Bytes) _last;
    private long _takenBytes;
    private long _committedBytes;

    public ImportState Committed { get; private set; } = ImportState.None;

    /// <summary>Whether a commit of this leader has set <see cref="Committed"/>. Before that, the group may be further.</summary>
    public bool IsCurrent { get; private set; }

    public bool HasRoom => _takenBytes - _committedBytes < MaxBytes;

    public void Take(long bytes) => _takenBytes += bytes;

    /// <summary>Notes that the log up to an index has a state, and all bytes taken so far.</summary>
    public void Propose(long index, ImportState state)
    {
        if (_last != (state, _takenBytes))
        {
            _last = (state, _takenBytes);
            _proposed.Enqueue((index, state, _takenBytes));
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

    /// <summary>Forgets the proposals, since another leader may replace their entries.</summary>
    public void Reset(ImportState committed)
    {
        _proposed.Clear();
        IsCurrent = false;
        (Committed, _last, _committedBytes) = (committed, default, _takenBytes);
    }
}
