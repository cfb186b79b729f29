namespace RaftNode.Raft.Wal;

/// <summary>Protects a minimum number of recent log bytes from compaction, regardless of how often snapshots are taken.</summary>
internal sealed class LogBacklog(long retainedBytes)
{
    private readonly Queue<(long Index, long Total)> _snapshots = new();
    private long _total;

    /// <summary>Gets the highest log index that can be compacted.</summary>
    public long CompactableIndex { get; private set; } = retainedBytes == 0 ? long.MaxValue : 0;

    /// <summary>Records a snapshot and the number of log bytes written since the previous snapshot.</summary>
    public void Add(long index, long bytes)
    {
        _total += bytes;
        _snapshots.Enqueue((index, _total));
        while (_snapshots.TryPeek(out var oldest) && _total - oldest.Total >= retainedBytes)
        {
            CompactableIndex = Math.Max(CompactableIndex, _snapshots.Dequeue().Index);
        }
    }
}
