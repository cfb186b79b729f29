using RaftNode.Store.Keys;

namespace RaftNode.Server.Data;

/// <summary>
/// Frees the memory of deleted values. Small values are freed immediately, and large values are freed on a background thread.
/// </summary>
internal sealed class Reclaimer
{
    /// <summary>
    /// The maximum number of allocations in a value that is freed immediately. Freeing such a value is faster than passing it to another
    /// thread.
    /// </summary>
    private const int LazyFreeThreshold = 64;

    private long _pending;
    private long _pendingBytes;
    private long _reclaimed;

    /// <summary>Gets the number of values that are waiting to be freed in the background.</summary>
    public long Pending => Interlocked.Read(ref _pending);

    /// <summary>
    /// Gets the estimated size, in bytes, of the values that are waiting to be freed. A value is counted until it is completely freed.
    /// </summary>
    public long PendingBytes => Interlocked.Read(ref _pendingBytes);

    /// <summary>Gets the number of values freed in the background since startup or the last CONFIG RESETSTAT.</summary>
    public long Reclaimed => Interlocked.Read(ref _reclaimed);

    public void Reclaim(IStoredObject value)
    {
        if (value.AllocationCount <= LazyFreeThreshold)
        {
            value.Free();
            return;
        }

        var bytes = value.GetMemoryUsage(IStoredObject.QuickSampleCount);
        Interlocked.Increment(ref _pending);
        Interlocked.Add(ref _pendingBytes, bytes);
        ThreadPool.QueueUserWorkItem(Free, (value, bytes), preferLocal: false);
    }

    public void ResetStatistics() => Interlocked.Exchange(ref _reclaimed, 0);

    private void Free((IStoredObject Value, long Bytes) pending)
    {
        pending.Value.Free();
        Interlocked.Add(ref _pendingBytes, -pending.Bytes);
        Interlocked.Increment(ref _reclaimed);
        Interlocked.Decrement(ref _pending);
    }
}
