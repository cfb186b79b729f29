using RaftNode.Server.Memory;

namespace RaftNode.Server.Features.Memory;

/// <summary>Forces a garbage collection before managed garbage exceeds the memory budget.</summary>
/// <remarks>
/// Keys and values are stored outside the managed heap, so the garbage collector sees a small heap on a large machine and lets old log
/// entries and buffers accumulate. Because the heap is small, a full collection is fast.
/// </remarks>
internal sealed class GarbageLimit(MemoryBudget budget)
{
    /// <summary>
    /// The minimum heap growth, in bytes, that triggers a collection. This prevents constant collections when <c>maxmemory</c> is small.
    /// </summary>
    private const long MinGrowthBytes = 12L << 20;

    private long _liveBytes;
    private long _allocatedAtCheck;

    /// <summary>
    /// Runs a full garbage collection if the managed heap has grown too far beyond its smallest size since the last forced collection.
    /// </summary>
    public void Check()
    {
        // This method runs in every event loop iteration, so measure the heap only after enough memory has been allocated.
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        if (allocated - _allocatedAtCheck < MinGrowthBytes / 8)
        {
            return;
        }

        _allocatedAtCheck = allocated;
        var bytes = GC.GetTotalMemory(forceFullCollection: false);
        _liveBytes = Math.Min(_liveBytes, bytes);
        if (bytes - _liveBytes > Math.Max(Math.Max(MinGrowthBytes, budget.BufferBytes), _liveBytes / 2))
        {
            GC.Collect();
            _liveBytes = GC.GetTotalMemory(forceFullCollection: false);
        }
    }
}
