using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Streams;

/// <summary>Pending entries in the order of their ids. They are others' to free.</summary>
internal sealed class PendingEntries
{
    /// <summary>Scores are the first part of the ids, as exactly as a float has it; the blocks decide where these are equal.</summary>
    private RankTree<PendingLayout>? _order;

    public int Count => _order?.Count ?? 0;

    /// <summary>The memory of the order, without the entries, in bytes.</summary>
    public long BytesTaken => _order?.Bytes ?? 0;

    /// <summary>The entry of an id, or none.</summary>
    public PendingEntry Find(StreamId id)
    {
        var cursor = From(id);
        return !cursor.IsEnd && new PendingEntry(cursor.Block) is var entry && entry.Id == id ? entry : default;
    }

    /// <summary>Walks from the first entry whose id is not lower than this.</summary>
    public RankCursor From(StreamId id)
    {
        if (_order is null)
        {
            return default;
        }

        Span<byte> bytes = stackalloc byte[StreamId.ByteCount];
        id.Write(bytes);
        return _order.At(_order.RankOf(id.Milliseconds, bytes));
    }

    /// <summary>Walks from the last entry back.</summary>
    public RankCursor Last() => _order?.At(Count - 1) ?? default;

    public void Add(PendingEntry entry) => (_order ??= new RankTree<PendingLayout>()).Add(entry.Id.Milliseconds, entry.Block);

    /// <summary>Removes an entry that is here.</summary>
    public void Remove(PendingEntry entry) => _order!.Remove(entry.Id.Milliseconds, entry.Block);

    /// <summary>Gives the memory of the order back. It is empty then.</summary>
    public void Free()
    {
        _order?.Free();
        _order = null;
    }

    private readonly struct PendingLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> KeyOf(Address block) => new PendingEntry(block).IdBytes;
    }
}
