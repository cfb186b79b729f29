using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>An entry with a long string that is not in the data any more, until its memory is given back.</summary>
internal sealed class DetachedString(Entry entry) : IStoredObject
{
    /// <summary>From this length in bytes on, freeing a string takes longer than passing it to another thread.</summary>
    public const int LeastBytes = 1 << 20;

    /// <summary>The highest count, so that another thread frees the string.</summary>
    public int Pieces => int.MaxValue;

    public long BytesTaken(long samples) => Heap.Taken(entry.BlockBytes);

    public void Free() => entry.Free();
}
