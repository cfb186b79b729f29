using System.Runtime.InteropServices;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>Represents a key and its value, stored together with a header in a single block of native memory.</summary>
/// <remarks>
/// The layout is <c>type and encoding (1), epoch (1), spare (2), access (4), expires at (8), key length (4), value length (4), key, value,
/// spare</c>. Strings are stored inline. For a listpack or an intset, the value field holds the address of a separate block. For a larger
/// value, it holds the number of an object in the <see cref="ObjectStore"/>.
/// </remarks>
internal readonly record struct Entry(Address Block)
{
    /// <summary>The size of the entry header, in bytes.</summary>
    public const int HeaderBytes = 24;

    /// <summary>
    /// The maximum spare capacity of an entry, 64 KB. Larger blocks are cheap to grow because the allocator remaps their pages.
    /// </summary>
    public const int MaxSpareBytes = ushort.MaxValue;

    /// <summary>The number of unused bytes that an entry can keep after its value shrinks without being reallocated.</summary>
    private const int MaxWasteBytes = 32;

    private const int EncodingBits = 4;
    private const int EncodingMask = (1 << EncodingBits) - 1;

    public static Entry None => default;

    public bool IsNone => Block.IsNone;

    public DataType Type => (DataType)(Header.Kind >> EncodingBits);

    public DataEncoding Encoding => (DataEncoding)(Header.Kind & EncodingMask);

    /// <summary>Gets a value indicating whether the entry's value is stored in the <see cref="ObjectStore"/>.</summary>
    public bool IsObject => Encoding >= DataEncoding.Quicklist;

    /// <summary>
    /// Gets a reference to the epoch of the last snapshot that saved this entry or that started before the entry was created.
    /// </summary>
    public ref byte Epoch => ref Header.Epoch;

    /// <summary>Gets a reference to the key's LRU or LFU data, in the format defined by <see cref="KeyAccessTracker"/>.</summary>
    public ref uint Access => ref Header.Access;

    /// <summary>Gets a reference to the expiration time in Unix milliseconds, which is 0 if the key doesn't expire.</summary>
    public ref long ExpiresAt => ref Header.ExpiresAt;

    public ReadOnlySpan<byte> Key => Block.Span(HeaderBytes + Header.KeyLength)[HeaderBytes..];

    /// <summary>
    /// Gets the bytes of the value. For <see cref="DataEncoding.Embedded"/> and <see cref="DataEncoding.Raw"/>, this is the string itself.
    /// </summary>
    public Span<byte> Bytes => Block.Span(HeaderBytes + Header.KeyLength + Header.ValueLength)[(HeaderBytes + Header.KeyLength)..];

    /// <summary>Gets a reference to the value of an entry that uses <see cref="DataEncoding.Integer"/>.</summary>
    public ref long Number => ref Block.Field<long>(ValueOffset);

    /// <summary>
    /// Gets a reference to the address of the value, for an entry that uses <see cref="DataEncoding.Listpack"/> or
    /// <see cref="DataEncoding.Intset"/>.
    /// </summary>
    public ref Address ValueBlock => ref Block.Field<Address>(ValueOffset);

    /// <summary>Gets a reference to the number that identifies a large value in the <see cref="ObjectStore"/>.</summary>
    public ref long ObjectNumber => ref Block.Field<long>(ValueOffset);

    /// <summary>
    /// Gets the length of the inline value in bytes. This is the string length for inline strings, and 8 for all other encodings.
    /// </summary>
    public int ValueLength => Header.ValueLength;

    /// <summary>Gets the size of the entry's memory block in bytes, including spare capacity.</summary>
    public int BlockBytes => ValueOffset + Header.ValueLength + SpareBytes;

    /// <summary>Gets the number of bytes by which the string can grow without reallocation.</summary>
    public int SpareBytes => Header.SpareBytes;

    private int ValueOffset => HeaderBytes + Header.KeyLength;

    private ref EntryHeader Header => ref Block.Field<EntryHeader>(0);

    /// <summary>Creates an entry with space for a value. The caller must write the value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="type">The type of the value.</param>
    /// <param name="encoding">The encoding of the value.</param>
    /// <param name="valueLength">The length of the value, in bytes.</param>
    /// <param name="block">A preallocated block of exactly the required size, or the default value to allocate a new block.</param>
    public static Entry Create(ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, int valueLength, Address block = default)
    {
        var entry = new Entry(block.IsNone ? Heap.Allocate(HeaderBytes + key.Length + valueLength) : block);
        entry.Header = new EntryHeader { Kind = PackKind(type, encoding), KeyLength = key.Length, ValueLength = valueLength };
        key.CopyTo(entry.Block.Span(HeaderBytes + key.Length)[HeaderBytes..]);
        return entry;
    }

    /// <summary>
    /// Creates a shallow copy of an entry under a different key, with the same value, access data, and expiration time. Both entries share
    /// any memory that the value references, so that memory must be freed only once.
    /// </summary>
    public static Entry ShallowCopy(Entry entry, ReadOnlySpan<byte> key)
    {
        var copy = Create(key, entry.Type, entry.Encoding, entry.ValueLength);
        entry.Bytes.CopyTo(copy.Bytes);
        copy.Access = entry.Access;
        copy.ExpiresAt = entry.ExpiresAt;
        return copy;
    }

    public void SetEncoding(DataType type, DataEncoding encoding) => Header.Kind = PackKind(type, encoding);

    /// <summary>Resizes the value and returns the entry, which may have moved. Added bytes are uninitialized.</summary>
    /// <param name="length">The new length of the value, in bytes.</param>
    /// <param name="spare">The spare capacity to reserve if the block is reallocated, in bytes.</param>
    public Entry Resize(int length, int spare = 0)
    {
        var left = SpareBytes - (length - Header.ValueLength);
        if (left >= 0 && left <= Math.Min(MaxSpareBytes, Math.Max(spare, MaxWasteBytes)))
        {
            Header.SpareBytes = (ushort)left;
            Header.ValueLength = length;
            return this;
        }

        spare = Math.Min(spare, MaxSpareBytes);
        var moved = new Entry(Heap.Resize(Block, BlockBytes, ValueOffset + length + spare));
        moved.Header.SpareBytes = (ushort)spare;
        moved.Header.ValueLength = length;
        return moved;
    }

    /// <summary>Frees the entry's own block, but not the memory that its value references.</summary>
    public void Free() => Heap.Free(Block, BlockBytes);

    /// <summary>Frees the entry's listpack or intset. Does nothing for other encodings.</summary>
    public void FreeValueBlock()
    {
        switch (Encoding)
        {
            case DataEncoding.Listpack:
                Listpack.Free(ValueBlock);
                break;
            case DataEncoding.Intset:
                Intset.Free(ValueBlock);
                break;
        }
    }

    private static byte PackKind(DataType type, DataEncoding encoding) => (byte)(((int)type << EncodingBits) | (int)encoding);

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private struct EntryHeader
    {
        public byte Kind;
        public byte Epoch;
        public ushort SpareBytes;
        public uint Access;
        public long ExpiresAt;
        public int KeyLength;
        public int ValueLength;
    }
}

/// <summary>Extracts the key from an entry so that entries can be stored in a hash index.</summary>
internal readonly struct EntryLayout : IBlockLayout
{
    public static ReadOnlySpan<byte> GetKey(Address block) => new Entry(block).Key;
}
