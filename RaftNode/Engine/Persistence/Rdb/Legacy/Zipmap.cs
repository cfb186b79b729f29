using System.Buffers.Binary;

namespace RaftNode.Persistence.Rdb.Legacy;

/// <summary>Enumerates and validates a zipmap, the compact hash encoding used in RDB files before Redis 2.6.</summary>
/// <remarks>
/// The layout is <c>pair count or fe (1 byte), pairs, ff</c>. Each pair is <c>length, field, length, padding length (1 byte), value,
/// padding</c>. A length is a single byte up to <c>fd</c>, or <c>fe</c> followed by four bytes.
/// </remarks>
internal ref struct Zipmap
{
    private const byte LongLength = 0xfe;
    private const byte EndMark = 0xff;

    private readonly byte _statedCount;
    private ReadOnlySpan<byte> _rest;
    private int _count;

    public Zipmap(ReadOnlySpan<byte> bytes)
    {
        IsCorrupt = bytes.Length < 2;
        if (!IsCorrupt)
        {
            _statedCount = bytes[0];
            _rest = bytes[1..];
        }
    }

    /// <summary>Gets a value indicating whether the zipmap was found to be corrupt.</summary>
    public bool IsCorrupt { get; private set; }

    public ReadOnlySpan<byte> Field { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    /// <summary>
    /// Advances to the next field-value pair. Returns <see langword="false"/> at the end of the zipmap or if it is corrupt.
    /// </summary>
    public bool MoveNext()
    {
        if (IsCorrupt)
        {
            return false;
        }

        if (_rest is [EndMark])
        {
            IsCorrupt = _statedCount < LongLength && _statedCount != _count;
            return false;
        }

        IsCorrupt = !TryReadPair();
        _count++;
        return !IsCorrupt;
    }

    private bool TryReadPair()
    {
        if (!TryReadLength(out var fieldLength) || fieldLength > _rest.Length)
        {
            return false;
        }

        Field = _rest[..fieldLength];
        _rest = _rest[fieldLength..];
        if (!TryReadLength(out var valueLength) || _rest.IsEmpty)
        {
            return false;
        }

        int unused = _rest[0];
        _rest = _rest[1..];
        if ((long)valueLength + unused > _rest.Length)
        {
            return false;
        }

        Value = _rest[..valueLength];
        _rest = _rest[(valueLength + unused)..];
        return true;
    }

    private bool TryReadLength(out int length)
    {
        length = 0;
        if (_rest.IsEmpty || _rest[0] == EndMark)
        {
            return false;
        }

        length = _rest[0];
        _rest = _rest[1..];
        if (length < LongLength)
        {
            return true;
        }

        if (_rest.Length < sizeof(int))
        {
            return false;
        }

        length = BinaryPrimitives.ReadInt32LittleEndian(_rest);
        _rest = _rest[sizeof(int)..];
        return length >= 0;
    }
}
