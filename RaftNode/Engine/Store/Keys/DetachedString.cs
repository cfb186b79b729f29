using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>Holds the entry of a large, deleted string until its memory is freed.</summary>
internal sealed class DetachedString(Entry entry) : IStoredObject
{
    /// <summary>
    /// The minimum size, in bytes, of a string that is freed on a background thread. Smaller strings are faster to free inline.
    /// </summary>
    public const int MinBytes = 1 << 20;

    /// <summary>Gets <see cref="int.MaxValue"/> so that the string is freed on a background thread.</summary>
    public int AllocationCount => int.MaxValue;

    public long GetMemoryUsage(long samples) => Heap.GetFootprint(entry.BlockBytes);

    public void Free() => entry.Free();
}
