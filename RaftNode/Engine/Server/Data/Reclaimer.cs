using RaftNode.Store.Keys;

namespace RaftNode.Server.Data;

/// <summary>Gives back the memory of values that are gone: small ones at once, large ones on another thread.</summary>
internal sealed class Reclaimer
{
    /// <summary>With fewer pieces, freeing a value is quicker than passing it to another thread.</summary>
    private const int FewPieces = 64;

    private long _pending;
    private long _pendingBytes;
    private long _reclaimed;

    /// <summary>The number of values that another thread has still to give back.</summary>
    public long Pending => Interlocked.Read(ref _pending);

    /// <summary>The memory of these values, in bytes, estimated from samples. A value counts until all of it is given back.</summary>
    public long PendingBytes => Interlocked.Read(ref _pendingBytes);

    /// <summary>The number of values that it has given back since the start or CONFIG RESETSTAT.</summary>
    public long Reclaimed => Interlocked.Read(ref _reclaimed);

    public void Take(IStoredObject value)
    {
        if (value.Pieces <= FewPieces)
        {
            value.Free();
            return;
        }

        var bytes = value.BytesTaken(IStoredObject.FewSamples);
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
