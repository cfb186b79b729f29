using RaftNode.Server.Memory;
using RaftNode.Store.Memory;

namespace RaftNode.Server.Features.Memory;

/// <summary>Gives the memory of removed data back to the system, a step each tick.</summary>
/// <remarks>
/// glibc gives back all free pages in one call that locks the allocator, which for some gigabytes outlasts an election timeout. So the
/// free memory is parked block by block first, and the purge at the end finds few pages left.
/// </remarks>
internal sealed class MemoryRelease(UsedMemory memory)
{
    /// <summary>Small enough to fit between the data that remains.</summary>
    private const int BlockBytes = 1 << 20;

    /// <summary>The system takes the pages of so many blocks in a few milliseconds.</summary>
    private const int BlocksPerTick = 32;

    private readonly ShrinkWatch _watch = new();
    private readonly List<Address> _parked = [];
    private long _bytesLeft;

    public void Tick()
    {
        if (_bytesLeft <= 0)
        {
            _bytesLeft = _watch.Sample(UsedMemory.DataBytes);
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
