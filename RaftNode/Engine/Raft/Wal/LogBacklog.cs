namespace RaftNode.Raft.Wal;

/// <summary>Keeps the latest bytes of the log from compaction, however often snapshots are taken.</summary>
internal sealed class LogBacklog(long keptBytes)
{
    private readonly Queue<(long Index, long Total)> _snapshots = new();
    private long _total;

    /// <summary>The index up to which entries may go.</summary>
    public long Expendable { get; private set; } = keptBytes == 0 ? long.MaxValue : 0;

    /// <summary>Notes a snapshot, with the size of the entries since the one before it.</summary>
    public void Add(long index, long bytes)
    {
        _total += bytes;
        _snapshots.Enqueue((index, _total));
        while (_snapshots.TryPeek(out var oldest) && _total - oldest.Total >= keptBytes)
        {
            Expendable = Math.Max(Expendable, _snapshots.Dequeue().Index);
        }
    }
}
