using System.Buffers.Binary;
using RaftNode.Store.Packed;

namespace RaftNode.Persistence.Rdb.Legacy;

/// <summary>Enumerates and validates a ziplist, the compact list encoding used in RDB files before Redis 7.</summary>
/// <remarks>
/// The layout is <c>total bytes (4), offset of the last entry (4), entry count (2), entries, ff</c>. Each entry starts with the length of
/// the previous entry (one byte, or <c>fe</c> and four bytes), followed by one of these encodings:
/// <code>
/// 00llllll bytes             a string of up to 63 bytes
/// 01llllll l bytes           a string of up to 16,383 bytes
/// 10...... l l l l bytes     a longer string
/// c0 nn, d0 nnnn, e0 nnnnnnnn, f0 nnn, fe n    a 16-, 32-, 64-, 24-, or 8-bit integer
/// f1 to fd                   an integer from 0 to 12
/// </code>
/// Integers are little-endian, and string lengths are big-endian.
/// </remarks>
internal ref struct Ziplist
{
    private const int HeaderBytes = 10;
    private const byte EndMark = 0xff;
    private const byte LongLength = 0xfe;
    private const int UnknownCount = ushort.MaxValue;

    private readonly ReadOnlySpan<byte> _bytes;
    private int _offset = HeaderBytes;
    private int _previousLength;
    private int _count;

    public Ziplist(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
        IsCorrupt = bytes.Length <= HeaderBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != (uint)bytes.Length
            || bytes[^1] != EndMark;
    }

    /// <summary>Gets a value indicating whether the ziplist was found to be corrupt.</summary>
    public bool IsCorrupt { get; private set; }

    public PackedElement Current { get; private set; }

    /// <summary>Advances to the next element. Returns <see langword="false"/> at the end of the ziplist or if it is corrupt.</summary>
    public bool MoveNext()
    {
        if (IsCorrupt)
        {
            return false;
        }

        if (_offset == _bytes.Length - 1)
        {
            IsCorrupt = !IsHeaderValid();
            return false;
        }

        IsCorrupt = !TryRead(_bytes[_offset..^1]);
        return !IsCorrupt;
    }

    private readonly bool IsHeaderValid()
    {
        var last = BinaryPrimitives.ReadUInt32LittleEndian(_bytes[sizeof(uint)..]);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(_bytes[(2 * sizeof(uint))..]);
        return last == (uint)(_offset - _previousLength) && (count == UnknownCount || count == _count);
    }

    private bool TryRead(ReadOnlySpan<byte> entry)
    {
        var head = entry[0] == LongLength ? 1 + sizeof(uint) : 1;
        if (entry.Length <= head)
        {
            return false;
        }

        var previous = head == 1 ? entry[0] : BinaryPrimitives.ReadUInt32LittleEndian(entry[1..]);
        if (previous != (uint)_previousLength || !TryReadValue(entry[head..], out var length))
        {
            return false;
        }

        _previousLength = head + length;
        _offset += _previousLength;
        _count++;
        return true;
    }

    private bool TryReadValue(ReadOnlySpan<byte> bytes, out int length)
    {
        var isText = bytes[0] < 0xc0;
        var head = (bytes[0] >> 6) switch { 0 => 1, 1 => 2, 2 => 5, _ => 1 };
        length = head;
        if (bytes.Length < head)
        {
            return false;
        }

        var content = isText ? TextLength(bytes) : NumberLength(bytes[0]);
        if (content < 0 || content > bytes.Length - head)
        {
            return false;
        }

        length += (int)content;
        var value = bytes.Slice(head, (int)content);
        Current = isText ? new PackedElement(value) : new PackedElement(Number(bytes[0], value));
        return true;
    }

    private static long TextLength(ReadOnlySpan<byte> bytes) => (bytes[0] >> 6) switch
    {
        0 => bytes[0] & 0x3f,
        1 => ((bytes[0] & 0x3f) << 8) | bytes[1],
        _ => BinaryPrimitives.ReadUInt32BigEndian(bytes[1..]),
    };

    /// <summary>Returns the number of bytes that follow an integer encoding byte, or -1 if the encoding is invalid.</summary>
    private static long NumberLength(byte mark) => mark switch
    {
        0xc0 => 2,
        0xd0 => 4,
        0xe0 => 8,
        0xf0 => 3,
        0xfe => 1,
        >= 0xf1 and <= 0xfd => 0,
        _ => -1,
    };

    private static long Number(byte mark, ReadOnlySpan<byte> bytes) => bytes.Length switch
    {
        0 => (mark & 0x0f) - 1,
        1 => (sbyte)bytes[0],
        2 => BinaryPrimitives.ReadInt16LittleEndian(bytes),
        3 => (bytes[0] | (bytes[1] << 8) | (bytes[2] << 16)) << 8 >> 8,
        4 => BinaryPrimitives.ReadInt32LittleEndian(bytes),
        _ => BinaryPrimitives.ReadInt64LittleEndian(bytes),
    };
}
