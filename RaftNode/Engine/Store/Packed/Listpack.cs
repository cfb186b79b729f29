using System.Buffers.Binary;
using RaftNode.Store.Memory;
using RaftNode.Store.Numbers;

namespace RaftNode.Store.Packed;

/// <summary>
/// Represents a small list of strings and integers in the Redis listpack format, which RDB files and <c>DUMP</c> use without conversion.
/// </summary>
/// <remarks>
/// The layout is <c>total bytes (4), number of entries (2), entries, ff</c>. Entries are addressed by byte offset. Methods that modify the
/// listpack can reallocate it, so callers must use the returned instance.
/// </remarks>
internal readonly record struct Listpack(Address Block)
{
    /// <summary>The size of the listpack header, in bytes.</summary>
    public const int HeaderBytes = 6;

    /// <summary>The size of an empty listpack, in bytes.</summary>
    public const int MinBytes = HeaderBytes + 1;

    public const byte EndMark = 0xff;

    /// <summary>The count stored in the header when the number of entries doesn't fit in 16 bits.</summary>
    public const int UnknownCount = ushort.MaxValue;

    /// <summary>Gets the total size of the listpack, in bytes.</summary>
    public int TotalBytes => Block.Field<int>(0);

    /// <summary>Gets the raw bytes of the listpack, as stored in an RDB file.</summary>
    public ReadOnlySpan<byte> Bytes => Block.Span(TotalBytes);

    public int Count => StoredCount != UnknownCount ? StoredCount : CountAll();

    /// <summary>Gets the offset just past the last entry.</summary>
    public int End => TotalBytes - 1;

    /// <summary>Gets the offset of the first entry, which equals <see cref="End"/> if the listpack is empty.</summary>
    public static int First => HeaderBytes;

    private ref ushort StoredCount => ref Block.Field<ushort>(sizeof(int));

    private Span<byte> Content => Block.Span(TotalBytes);

    public static Listpack Create()
    {
        var block = Heap.Allocate(HeaderBytes + 1);
        block.Field<int>(0) = HeaderBytes + 1;
        block.Field<ushort>(sizeof(int)) = 0;
        block.Field<byte>(HeaderBytes) = EndMark;
        return new Listpack(block);
    }

    /// <summary>Creates a listpack by copying serialized bytes. Validate untrusted input with <see cref="IsValid"/> first.</summary>
    public static Listpack From(ReadOnlySpan<byte> bytes)
    {
        var block = Heap.Allocate(bytes.Length);
        bytes.CopyTo(block.Span(bytes.Length));
        return new Listpack(block);
    }

    public static void Free(Address block) => Heap.Free(block, block.Field<int>(0));

    /// <summary>Returns whether untrusted bytes form a valid listpack. Every entry is checked.</summary>
    public static bool IsValid(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length <= HeaderBytes || BinaryPrimitives.ReadInt32LittleEndian(bytes) != bytes.Length || bytes[^1] != EndMark)
        {
            return false;
        }

        var count = 0;
        var at = HeaderBytes;
        while (at < bytes.Length - 1)
        {
            var next = ListpackEntry.IsValid(bytes[at..^1], out var length) ? at + length : 0;
            if (next == 0)
            {
                return false;
            }

            at = next;
            count++;
        }

        var stored = BinaryPrimitives.ReadUInt16LittleEndian(bytes[sizeof(int)..]);
        return at == bytes.Length - 1 && (stored == UnknownCount || stored == count);
    }

    /// <summary>Returns the offset of the next entry, or <see cref="End"/> after the last entry.</summary>
    public int Next(int offset)
    {
        var length = ListpackEntry.Length(Content[offset..]);
        return offset + length + ListpackEntry.BackLengthBytes(length);
    }

    /// <summary>
    /// Returns the offset of the entry before the given offset, or -1 if there is none. Pass <see cref="End"/> to get the last entry.
    /// </summary>
    public int Previous(int offset)
    {
        if (offset == HeaderBytes)
        {
            return -1;
        }

        var length = ListpackEntry.ReadBackLength(Content, offset);
        return offset - length - ListpackEntry.BackLengthBytes(length);
    }

    /// <summary>
    /// Gets the element at the given offset. The element references the listpack's memory and is invalid after the listpack changes.
    /// </summary>
    public PackedElement this[int offset] => ListpackEntry.Read(Content[offset..]);

    /// <summary>
    /// Returns the offset of the entry at an index, or -1 if the index is out of range. Negative indexes count from the end.
    /// </summary>
    public int Seek(long index)
    {
        var count = Count;
        var wanted = index < 0 ? count + index : index;
        if (wanted < 0 || wanted >= count)
        {
            return -1;
        }

        int offset;
        if (wanted <= count / 2)
        {
            offset = HeaderBytes;
            for (; wanted > 0; wanted--)
            {
                offset = Next(offset);
            }
        }
        else
        {
            offset = End;
            for (; wanted < count; wanted++)
            {
                offset = Previous(offset);
            }
        }

        return offset;
    }

    /// <summary>Returns the offset of the first entry that equals a value, or -1 if there is none.</summary>
    /// <param name="value">The value to find.</param>
    /// <param name="step">
    /// The stride of the search. Use 1 to compare every entry, or 2 to compare every other entry, such as the fields of a hash.
    /// </param>
    public int Find(ReadOnlySpan<byte> value, int step = 1)
    {
        var isNumber = IntegerText.TryParse(value, out var number);
        for (var offset = HeaderBytes; offset < End;)
        {
            if (this[offset].Matches(value, isNumber, number))
            {
                return offset;
            }

            for (var i = 0; i < step && offset < End; i++)
            {
                offset = Next(offset);
            }
        }

        return -1;
    }

    public Listpack Append(ReadOnlySpan<byte> value) => Insert(End, value);

    /// <summary>Inserts a value before the entry at the given offset, or appends it if the offset is <see cref="End"/>.</summary>
    public Listpack Insert(int offset, ReadOnlySpan<byte> value)
    {
        var size = ListpackEntry.SizeOf(value);
        var grown = Splice(offset, removed: 0, added: size);
        ListpackEntry.Write(grown.Content.Slice(offset, size), value);
        grown.AddToCount(1);
        return grown;
    }

    public Listpack Replace(int offset, ReadOnlySpan<byte> value)
    {
        var size = ListpackEntry.SizeOf(value);
        var replaced = Splice(offset, removed: Next(offset) - offset, added: size);
        ListpackEntry.Write(replaced.Content.Slice(offset, size), value);
        return replaced;
    }

    /// <summary>
    /// Removes up to <paramref name="count"/> entries, starting at the given offset. Afterward, the offset refers to the next remaining
    /// entry.
    /// </summary>
    public Listpack Remove(int offset, int count = 1)
    {
        var removed = 0;
        var end = offset;
        while (removed < count && end < End)
        {
            end = Next(end);
            removed++;
        }

        var shrunk = Splice(offset, end - offset, added: 0);
        shrunk.AddToCount(-removed);
        return shrunk;
    }

    /// <summary>
    /// Replaces a range of bytes with a gap of the given size, shifting the following bytes and resizing the block as needed.
    /// </summary>
    private Listpack Splice(int offset, int removed, int added)
    {
        var oldBytes = TotalBytes;
        var newBytes = checked(oldBytes - removed + added);
        var tail = oldBytes - offset - removed;
        var block = Block;
        if (added > removed)
        {
            block = Heap.Resize(block, oldBytes, newBytes);
        }

        var longest = block.Span(Math.Max(oldBytes, newBytes));
        longest.Slice(offset + removed, tail).CopyTo(longest[(offset + added)..]);
        if (added < removed)
        {
            block = Heap.Resize(block, oldBytes, newBytes);
        }

        block.Field<int>(0) = newBytes;
        return new Listpack(block);
    }

    private void AddToCount(int more)
    {
        if (StoredCount != UnknownCount)
        {
            StoredCount = (ushort)Math.Min(UnknownCount, StoredCount + more);
        }
    }

    private int CountAll()
    {
        var count = 0;
        for (var offset = HeaderBytes; offset < End; offset = Next(offset))
        {
            count++;
        }

        return count;
    }
}
