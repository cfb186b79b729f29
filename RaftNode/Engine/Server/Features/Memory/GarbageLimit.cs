using RaftNode.Server.Memory;

namespace RaftNode.Server.Features.Memory;

/// <summary>Collects garbage before it outgrows the memory budget.</summary>
/// <remarks>
/// Keys and values are outside the managed heap, so the garbage collector sees a small heap on a large machine and lets old log entries
/// and buffers pile up. For the same reason, a full collection is short.
/// </remarks>
internal sealed class GarbageLimit(MemoryBudget budget)
{
    /// <summary>The growth that is always allowed, so that a small <c>maxmemory</c> doesn't cause constant collections.</summary>
    private const long MinGrowthBytes = 12L << 20;

    private long _liveBytes;
    private long _allocatedAtCheck;

    /// <summary>Runs a full collection if the heap has grown too much since it was last at its smallest.</summary>
    public void Check()
    {
        // This runs in every iteration of the event loop, so the heap is measured only after some allocation.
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
