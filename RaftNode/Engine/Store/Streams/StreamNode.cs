using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;

namespace RaftNode.Store.Streams;

/// <summary>Stores consecutive stream entries in one listpack, in the Redis format, with spare capacity for appending.</summary>
/// <remarks>
/// <code>
/// master entry:            entries, deleted entries, field count, fields, 0
/// entry with same fields:  flags, milliseconds, sequence, values, element count
/// any other entry:         flags, milliseconds, sequence, field count, (field, value)..., element count
/// </code>
/// Both parts of an entry ID are stored as deltas from the node's ID.
/// </remarks>
internal struct StreamNode
{
    /// <summary>
    /// The maximum size of a node in bytes, regardless of the settings. This matches <c>STREAM_LISTPACK_MAX_SIZE</c> in Redis.
    /// </summary>
    private const int MaxBytes = 1 << 30;

    /// <summary>The byte offset of the entry count in the listpack.</summary>
    private const int CountOffset = Listpack.HeaderBytes;

    /// <summary>The number of listpack elements in an entry header: the flags and the two parts of the ID.</summary>
    private const int HeaderElements = 3;

    private int _capacity;

    /// <summary>Gets the ID of the first entry that was added to the node. That entry may have been deleted since.</summary>
    public StreamId Id { get; private set; }

    public Address Block { get; private set; }

    /// <summary>
    /// Gets or sets the one-based index of this node among the nodes shared with the last snapshot, or 0 if the node is newer.
    /// </summary>
    public int SnapshotPosition { get; set; }

    public readonly Listpack Listpack => new(Block);

    /// <summary>Gets the number of entries, excluding deleted entries.</summary>
    public readonly int Count => (int)Listpack[CountOffset].Number;

    /// <summary>Gets the number of deleted entries that still occupy space in the node.</summary>
    public readonly int Deleted => (int)Listpack[Listpack.Next(CountOffset)].Number;

    /// <summary>Gets the ID of the last entry in the node, even if that entry has been deleted.</summary>
    public readonly StreamId LastId
    {
        get
        {
            var listpack = Listpack;
            var offset = listpack.Previous(listpack.End);
            for (var left = listpack[offset].Number; left > 0; left--)
            {
                offset = listpack.Previous(offset);
            }

            var milliseconds = listpack.Next(offset);
            return GetEntryId(listpack[milliseconds].Number, listpack[listpack.Next(milliseconds)].Number);
        }
    }

    /// <summary>Gets the memory used by the node, in bytes.</summary>
    public readonly int MemoryUsage => Heap.GetFootprint(_capacity);

    /// <summary>Creates a node that contains only the master entry. The caller must add the first entry next.</summary>
    public static StreamNode Create<TFields>(StreamId id, in TFields fields)
        where TFields : struct, IFieldSource
    {
        var bytes = (long)Listpack.MinBytes + ((HeaderElements + 1) * ListpackEntry.MaxOverheadBytes);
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

    /// <summary>Creates a node that takes ownership of an existing listpack. An untrusted listpack must be validated first.</summary>
    public static StreamNode From(StreamId id, Listpack listpack) =>
        new() { Id = id, Block = listpack.Block, _capacity = listpack.TotalBytes };

    /// <summary>Creates a deep copy of the node.</summary>
    public readonly StreamNode Copy() => From(Id, Listpack.From(Listpack.Bytes));

    public readonly void Free() => Heap.Free(Block, _capacity);

    /// <summary>Returns the ID of an entry, given its deltas from the node's ID.</summary>
    public readonly StreamId GetEntryId(long milliseconds, long sequence) =>
        unchecked(new StreamId(Id.Milliseconds + (ulong)milliseconds, Id.Sequence + (ulong)sequence));

    /// <summary>Releases the node's spare capacity. Call this method when no more entries will be appended.</summary>
    public void TrimExcess()
    {
        var bytes = Listpack.TotalBytes;
        if (bytes < _capacity)
        {
            Block = Heap.Resize(Block, _capacity, bytes);
            _capacity = bytes;
        }
    }

    /// <summary>Appends an entry to the node.</summary>
    /// <param name="id">The ID of the entry, which must be greater than all existing IDs.</param>
    /// <param name="fields">The fields and values of the entry.</param>
    /// <param name="bytes">The total length of the fields and values, in bytes.</param>
    public void Add<TFields>(StreamId id, in TFields fields, int bytes)
        where TFields : struct, IFieldSource
    {
        var elements = HeaderElements + 2 + (2 * fields.FieldCount);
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

        writer.Write(HeaderElements + (hasSameFields ? fields.FieldCount : 1 + (2L * fields.FieldCount)));
        writer.End();
    }

    /// <summary>
    /// Sets the deleted flag of the entry at the given offset. The flags always occupy one byte, so they can be updated in place. The
    /// caller must update the counts separately.
    /// </summary>
    public readonly void MarkDeleted(int offset) => Block.Field<byte>(offset) |= (byte)StreamFlags.Deleted;

    /// <summary>Updates the node's counts after entries have been marked as deleted. At least one live entry must remain.</summary>
    public void CountDeleted(int count)
    {
        Reserve(2 * ListpackEntry.MaxOverheadBytes);
        AddToCounts(-count, count);
    }

    /// <summary>Returns an upper bound for the size of an entry that is stored in a node by itself, in bytes.</summary>
    /// <param name="fieldCount">The number of fields in the entry.</param>
    /// <param name="bytes">The total length of the fields and values, in bytes.</param>
    public static long GetMaxEntryBytes(int fieldCount, long bytes) =>
        bytes + (((2L * fieldCount) + (2 * (HeaderElements + 1))) * ListpackEntry.MaxOverheadBytes);

    /// <summary>
    /// Returns whether an entry of the given size can be appended. The rule is the same as in Redis, so nodes have the same sizes.
    /// </summary>
    public readonly bool HasRoomFor(int fieldCount, int bytes, StoreSettings settings)
    {
        var maxBytes = settings.StreamNodeMaxBytes is > 0 and <= MaxBytes and var wanted ? wanted : MaxBytes;
        return Listpack.TotalBytes + (long)bytes < maxBytes
            && Listpack.TotalBytes + GetMaxEntryBytes(fieldCount, bytes) <= settings.MaxPackedBytes
            && (settings.StreamNodeMaxEntries == 0 || Count + Deleted < settings.StreamNodeMaxEntries);
    }

    /// <summary>
    /// Ensures that the node has capacity for the given number of additional bytes. The capacity at least doubles when it grows.
    /// </summary>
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
        SetNumber(CountOffset, Count + entries);
        if (deleted != 0)
        {
            SetNumber(Listpack.Next(CountOffset), Deleted + deleted);
        }
    }

    /// <summary>
    /// Replaces the integer at the given offset, shifting the following bytes if its encoded size changes. The node must have enough
    /// capacity.
    /// </summary>
    private readonly void SetNumber(int offset, long number)
    {
        var end = Listpack.TotalBytes;
        var (old, size) = (Listpack.Next(offset) - offset, ListpackEntry.SizeOf(number));
        if (old != size)
        {
            var all = Block.Span(Math.Max(end, end + size - old));
            all[(offset + old)..end].CopyTo(all[(offset + size)..]);
            Block.Field<int>(0) = end + size - old;
        }

        ListpackEntry.Write(Block.Span(offset + size)[offset..], number);
    }

    private readonly bool HasSameFields<TFields>(in TFields fields)
        where TFields : struct, IFieldSource
    {
        var listpack = Listpack;
        var offset = listpack.Next(listpack.Next(CountOffset));
        if (listpack[offset].Number != fields.FieldCount)
        {
            return false;
        }

        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var i = 0; i < fields.FieldCount; i++)
        {
            offset = listpack.Next(offset);
            if (!listpack[offset].Text(scratch).SequenceEqual(fields[2 * i]))
            {
                return false;
            }
        }

        return true;
    }
}
