using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Streams;

/// <summary>Represents a pending entries list (PEL), sorted by entry ID. The list doesn't own the entries and doesn't free them.</summary>
internal sealed class PendingEntries
{
    /// <summary>
    /// The tree that sorts the entries. The score is the millisecond part of the ID converted to a double, and ties are broken by the full
    /// ID.
    /// </summary>
    private RankTree<PendingLayout>? _tree;

    public int Count => _tree?.Count ?? 0;

    /// <summary>Gets the memory used by the index in bytes, excluding the entries themselves.</summary>
    public long MemoryUsage => _tree?.Bytes ?? 0;

    /// <summary>Returns the pending entry with the given ID, or an empty entry if there is none.</summary>
    public PendingEntry Find(StreamId id)
    {
        var cursor = From(id);
        return !cursor.IsEnd && new PendingEntry(cursor.Block) is var entry && entry.Id == id ? entry : default;
    }

    /// <summary>Returns a cursor positioned at the first entry whose ID is greater than or equal to <paramref name="id"/>.</summary>
    public RankCursor From(StreamId id)
    {
        if (_tree is null)
        {
            return default;
        }

        Span<byte> bytes = stackalloc byte[StreamId.ByteCount];
        id.Write(bytes);
        return _tree.At(_tree.GetRank(id.Milliseconds, bytes));
    }

    /// <summary>Returns a cursor positioned at the last entry.</summary>
    public RankCursor Last() => _tree?.At(Count - 1) ?? default;

    public void Add(PendingEntry entry) => (_tree ??= new RankTree<PendingLayout>()).Add(entry.Id.Milliseconds, entry.Block);

    /// <summary>Removes an entry, which must be in the list.</summary>
    public void Remove(PendingEntry entry) => _tree!.Remove(entry.Id.Milliseconds, entry.Block);

    /// <summary>Frees the index and leaves the list empty.</summary>
    public void Free()
    {
        _tree?.Free();
        _tree = null;
    }

    private readonly struct PendingLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> GetKey(Address block) => new PendingEntry(block).IdBytes;
    }
}
