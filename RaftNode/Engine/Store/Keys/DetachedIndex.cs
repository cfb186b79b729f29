using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>
/// Wraps a discarded hash index until its memory is freed. Freeing the index doesn't free the entries that it references.
/// </summary>
internal sealed class DetachedIndex(HashIndex<EntryLayout> index) : IStoredObject
{
    public int AllocationCount => index.BucketCount;

    public long GetMemoryUsage(long samples) => index.Bytes;

    public void Free() => index.Free();
}
