using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Streams;

/// <summary>An index of a group's pending entries: released entries in order of release, then the others by delivery time.</summary>
internal sealed class DeliveryOrder
{
    private readonly RankTree<Layout> _tree = new();

    public long BytesTaken => _tree.Bytes;

    /// <summary>Enumerates the entries. The index must not change during the enumeration.</summary>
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

    /// <summary>Adds an entry, unless it's new and not yet assigned.</summary>
    public void Add(PendingEntry entry)
    {
        if (entry.Owner != 0)
        {
            _tree.Add(ScoreOf(entry), entry.Block);
        }
    }

    /// <summary>Removes an entry. Call this before the entry changes.</summary>
    public void Remove(PendingEntry entry)
    {
        if (entry.Owner != 0)
        {
            _tree.Remove(ScoreOf(entry), entry.Block);
        }
    }

    public void Free() => _tree.Free();

    private static double ScoreOf(PendingEntry entry) => entry.IsReleased ? double.MinValue : entry.DeliveredAt;

    private readonly struct Layout : IBlockLayout
    {
        public static ReadOnlySpan<byte> KeyOf(Address block) => new PendingEntry(block).OrderKey;
    }
}
