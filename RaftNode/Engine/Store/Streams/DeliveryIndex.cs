using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Streams;

/// <summary>
/// Indexes the pending entries of a consumer group by delivery time. Entries released by <c>XNACK</c> come first, in the order of their
/// release.
/// </summary>
internal sealed class DeliveryIndex
{
    private readonly RankTree<Layout> _tree = new();

    public long MemoryUsage => _tree.Bytes;

    /// <summary>Gets the entries in delivery order. The index must not be modified during enumeration.</summary>
    public IEnumerable<PendingEntry> All
    {
        get
        {
            for (var cursor = _tree.At(0); !cursor.IsEnd; cursor.MoveNext())
            {
                yield return new PendingEntry(cursor.Block);
            }
        }
    }

    /// <summary>Adds an entry to the index. New entries that haven't been assigned yet are skipped.</summary>
    public void Add(PendingEntry entry)
    {
        if (entry.Owner != 0)
        {
            _tree.Add(GetScore(entry), entry.Block);
        }
    }

    /// <summary>Removes an entry from the index. Call this method before modifying the entry.</summary>
    public void Remove(PendingEntry entry)
    {
        if (entry.Owner != 0)
        {
            _tree.Remove(GetScore(entry), entry.Block);
        }
    }

    public void Free() => _tree.Free();

    private static double GetScore(PendingEntry entry) => entry.IsReleased ? double.MinValue : entry.DeliveredAt;

    private readonly struct Layout : IBlockLayout
    {
        public static ReadOnlySpan<byte> GetKey(Address block) => new PendingEntry(block).OrderKey;
    }
}
