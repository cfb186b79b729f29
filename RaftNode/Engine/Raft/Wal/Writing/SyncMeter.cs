namespace RaftNode.Raft.Wal.Writing;

/// <summary>Measures the number and duration of fsync calls. The statistics can be read from any thread.</summary>
internal sealed class SyncMeter(TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _count;
    private TimeSpan _longest;
    private TimeSpan _total;

    /// <summary>Gets the number of fsync calls, the longest duration and the total duration.</summary>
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

    /// <summary>Runs an fsync operation and records its duration.</summary>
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
