using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;

namespace RaftNode.Store.Streams;

/// <summary>Some entries of a stream in one listpack, in Redis's own format, with room for more behind it.</summary>
/// <remarks>
/// <code>
/// entries, deleted entries, number of fields, fields, 0          the master entry
/// flags, milliseconds, sequence, values, elements so far         an entry with the fields of the master entry
/// flags, milliseconds, sequence, number of fields, (field, value)..., elements so far     any other
/// </code>
/// Both parts of an id are stored as differences from the node's id.
/// </remarks>
internal struct StreamNode
{
    /// <summary>Redis's STREAM_LISTPACK_MAX_SIZE: no node is longer, whatever the settings say.</summary>
    private const int MaxBytes = 1 << 30;

    /// <summary>The place of the number of entries.</summary>
    private const int CountPlace = Listpack.HeaderBytes;

    /// <summary>Three elements before the values of an entry, and one behind them.</summary>
    private const int HeadElements = 3;

    private int _capacity;

    /// <summary>The id of the entry that it was begun with, which need not be there any more.</summary>
    public StreamId Id { get; private set; }

    public Address Block { get; private set; }

    /// <summary>The node's number, from 1, among the nodes that the last snapshot was given; 0 for a newer node.</summary>
    public int SharedAs { get; set; }

    public readonly Listpack Listpack => new(Block);

    /// <summary>The number of entries, without the deleted ones.</summary>
    public readonly int Count => (int)Listpack[CountPlace].Number;

    /// <summary>The number of deleted entries that are still in the node.</summary>
    public readonly int Deleted => (int)Listpack[Listpack.Next(CountPlace)].Number;

    /// <summary>The id of its last entry, deleted or not.</summary>
    public readonly StreamId LastId
    {
        get
        {
            var listpack = Listpack;
            var place = listpack.Previous(listpack.End);
            for (var left = listpack[place].Number; left > 0; left--)
            {
                place = listpack.Previous(place);
            }

            var milliseconds = listpack.Next(place);
            return IdOf(listpack[milliseconds].Number, listpack[listpack.Next(milliseconds)].Number);
        }
    }

    /// <summary>The node's memory, in bytes.</summary>
    public readonly int BytesTaken => Heap.Taken(_capacity);

    /// <summary>Begins a node, which is to get its first entry next.</summary>
    public static StreamNode Create<TFields>(StreamId id, in TFields fields)
        where TFields : struct, IFieldSource
    {
        var bytes = (long)Listpack.LeastBytes + ((HeadElements + 1) * ListpackEntry.MaxOverheadBytes);
        for (var i = 0; i < fields.FieldCount; i++)
        {
            bytes += fields[2 * i].Length + ListpackEntry.MaxOverheadBytes;
        }

        var node = new StreamNode { Id = id, _capacity = checked((int)bytes) };
        node.Block = Heap.Allocate(node._capacity);
        var writer = ListpackWriter.Begin(node.Block.Span(node._capacity));
        writer.Write(0);
        writer.Write(0);
        writer.Write(fields.FieldCount);
        for (var i = 0; i < fields.FieldCount; i++)
        {
            writer.Write(fields[2 * i]);
        }

        writer.Write(0);
        writer.End();
        return node;
    }

    /// <summary>Takes over a listpack that is a node. A listpack from outside has to be validated first.</summary>
    public static StreamNode From(StreamId id, Listpack listpack) =>
        new() { Id = id, Block = listpack.Block, _capacity = listpack.TotalBytes };

    /// <summary>The same entries in memory of their own.</summary>
    public readonly StreamNode Copy() => From(Id, Listpack.From(Listpack.Bytes));

    public readonly void Free() => Heap.Free(Block, _capacity);

    /// <summary>The id of an entry that says so much more than this node's.</summary>
    public readonly StreamId IdOf(long milliseconds, long sequence) =>
        unchecked(new StreamId(Id.Milliseconds + (ulong)milliseconds, Id.Sequence + (ulong)sequence));

    /// <summary>Gives back the room for more entries: none will follow.</summary>
    public void Close()
    {
        var bytes = Listpack.TotalBytes;
        if (bytes < _capacity)
        {
            Block = Heap.Resize(Block, _capacity, bytes);
            _capacity = bytes;
        }
    }

    /// <summary>Adds an entry at the end.</summary>
    /// <param name="id">The entry's id, higher than all others.</param>
    /// <param name="fields">The fields and values of the entry.</param>
    /// <param name="bytes">The length of its fields and values together.</param>
    public void Add<TFields>(StreamId id, in TFields fields, int bytes)
        where TFields : struct, IFieldSource
    {
        var elements = HeadElements + 2 + (2 * fields.FieldCount);
        Reserve(bytes + (elements * ListpackEntry.MaxOverheadBytes));
        AddToCounts(entries: 1, deleted: 0);
        var hasSameFields = HasSameFields(fields);
        var writer = ListpackWriter.Continue(Block.Span(_capacity));
        writer.Write((long)(hasSameFields ? StreamFlags.SameFields : StreamFlags.None));
        writer.Write(unchecked((long)(id.Milliseconds - Id.Milliseconds)));
        writer.Write(unchecked((long)(id.Sequence - Id.Sequence)));
        if (!hasSameFields)
        {
            writer.Write(fields.FieldCount);
        }

        for (var i = hasSameFields ? 1 : 0; i < 2 * fields.FieldCount; i += hasSameFields ? 2 : 1)
        {
            writer.Write(fields[i]);
        }

        writer.Write(HeadElements + (hasSameFields ? fields.FieldCount : 1 + (2L * fields.FieldCount)));
        writer.End();
    }

    /// <summary>
    /// Marks the entry that begins at a place as deleted, which is to be counted later. The flags are one byte, whatever they are.
    /// </summary>
    public readonly void MarkDeleted(int place) => Block.Field<byte>(place) |= (byte)StreamFlags.Deleted;

    /// <summary>Counts entries that were marked as deleted; there are others.</summary>
    public void CountDeleted(int count)
    {
        Reserve(2 * ListpackEntry.MaxOverheadBytes);
        AddToCounts(-count, count);
    }

    /// <summary>The most bytes that an entry takes, in a node of its own.</summary>
    /// <param name="fieldCount">The number of its fields.</param>
    /// <param name="bytes">The length of its fields and values together.</param>
    public static long MostBytesOf(int fieldCount, long bytes) =>
        bytes + (((2L * fieldCount) + (2 * (HeadElements + 1))) * ListpackEntry.MaxOverheadBytes);

    /// <summary>
    /// Whether an entry may be added whose fields and values are so long. It is Redis's rule, so that nodes are as long as there.
    /// </summary>
    public readonly bool HasRoomFor(int fieldCount, int bytes, StoreSettings settings)
    {
        var most = settings.StreamNodeMaxBytes is > 0 and <= MaxBytes and var wanted ? wanted : MaxBytes;
        return Listpack.TotalBytes + (long)bytes < most
            && Listpack.TotalBytes + MostBytesOf(fieldCount, bytes) <= settings.MaxPackedBytes
            && (settings.StreamNodeMaxEntries == 0 || Count + Deleted < settings.StreamNodeMaxEntries);
    }

    /// <summary>Makes room for so many bytes more, and for more than that as the node grows.</summary>
    private void Reserve(int bytes)
    {
        var needed = checked(Listpack.TotalBytes + bytes);
        if (needed > _capacity)
        {
            var capacity = (int)Math.Min(Array.MaxLength, Math.Max(needed, _capacity * 2L));
            Block = Heap.Resize(Block, _capacity, capacity);
            _capacity = capacity;
        }
    }

    private readonly void AddToCounts(int entries, int deleted)
    {
        SetNumber(CountPlace, Count + entries);
        if (deleted != 0)
        {
            SetNumber(Listpack.Next(CountPlace), Deleted + deleted);
        }
    }

    /// <summary>Replaces a number, for which there is room. The following bytes move if the length changes.</summary>
    private readonly void SetNumber(int place, long number)
    {
        var end = Listpack.TotalBytes;
        var (old, size) = (Listpack.Next(place) - place, ListpackEntry.SizeOf(number));
        if (old != size)
        {
            var all = Block.Span(Math.Max(end, end + size - old));
            all[(place + old)..end].CopyTo(all[(place + size)..]);
            Block.Field<int>(0) = end + size - old;
        }

        ListpackEntry.Write(Block.Span(place + size)[place..], number);
    }

    private readonly bool HasSameFields<TFields>(in TFields fields)
        where TFields : struct, IFieldSource
    {
        var listpack = Listpack;
        var place = listpack.Next(listpack.Next(CountPlace));
        if (listpack[place].Number != fields.FieldCount)
        {
            return false;
        }

        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var i = 0; i < fields.FieldCount; i++)
        {
            place = listpack.Next(place);
            if (!listpack[place].Text(scratch).SequenceEqual(fields[2 * i]))
            {
                return false;
            }
        }

        return true;
    }
}
