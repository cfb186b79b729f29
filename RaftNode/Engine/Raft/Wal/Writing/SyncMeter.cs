namespace RaftNode.Raft.Wal.Writing;

/// <summary>Counts how often the disk is waited for, and how long. One thread counts, any may read.</summary>
internal sealed class SyncMeter(TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _count;
    private TimeSpan _longest;
    private TimeSpan _total;

    /// <summary>The number of waits for the disk, the longest one, and the time of all together.</summary>
    public (long Count, TimeSpan Longest, TimeSpan Total) Statistics
    {
        get
        {
            lock (_lock)
            {
                return (_count, _longest, _total);
            }
        }
    }

    /// <summary>Waits for the disk.</summary>
    public void Measure(Action sync)
    {
        var start = time.GetTimestamp();
        sync();
        var elapsed = time.GetElapsedTime(start);
        lock (_lock)
        {
            _count++;
            _total += elapsed;
            _longest = elapsed > _longest ? elapsed : _longest;
        }
    }
}
