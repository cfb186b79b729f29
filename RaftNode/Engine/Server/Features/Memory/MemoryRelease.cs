using RaftNode.Server.Memory;
using RaftNode.Store.Memory;

namespace RaftNode.Server.Features.Memory;

/// <summary>Returns freed memory to the operating system incrementally, one step per server tick.</summary>
/// <remarks>
/// glibc releases all free pages in a single call that locks the allocator. For several gigabytes, that call takes longer than an election
/// timeout. This class therefore allocates ("parks") the free memory and releases its pages block by block first, so the final purge has
/// little left to do.
/// </remarks>
internal sealed class MemoryRelease(UsedMemory memory)
{
    /// <summary>The size of each block to release, in bytes. It is small enough to fit in the gaps between live allocations.</summary>
    private const int BlockBytes = 1 << 20;

    /// <summary>The number of blocks to release per tick. The operating system reclaims this many blocks in a few milliseconds.</summary>
    private const int BlocksPerTick = 32;

    private readonly ShrinkDetector _detector = new();
    private readonly List<Address> _parked = [];
    private long _bytesLeft;

    public void Tick()
    {
        if (_bytesLeft <= 0)
        {
            _bytesLeft = _detector.Sample(UsedMemory.DataBytes);
        }
        else if (!TryParkMore())
        {
            _bytesLeft = 0;
            _parked.ForEach(Heap.Unpark);
            _parked.Clear();
            memory.Purge();
        }
    }

    private bool TryParkMore()
    {
        for (var i = 0; i < BlocksPerTick; i++)
        {
            if (_bytesLeft <= BlockBytes || !OperatingSystem.IsLinux() || !Heap.TryPark(BlockBytes, out var block))
            {
                return false;
            }

            _parked.Add(block);
            _bytesLeft -= BlockBytes;
        }

        return true;
    }
}
