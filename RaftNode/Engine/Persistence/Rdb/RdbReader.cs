using System.Buffers.Binary;
using System.Buffers.Text;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb;

/// <summary>Reads RDB primitives such as lengths, strings, and numbers. A returned span is valid only until the next read.</summary>
internal sealed class RdbReader
{
    /// <summary>The size of the read buffer, which is large enough to amortize the cost of each system call.</summary>
    private const int BufferBytes = 256 * 1024;

    /// <summary>
    /// The maximum LZF expansion ratio, since three compressed bytes expand to at most 264. A string that declares a higher ratio is
    /// rejected as corrupt before memory is allocated for it.
    /// </summary>
    private const int MaxExpansionRatio = 88;

    private readonly Stream? _source;
    private readonly int _maxStringLength;
    private byte[] _bytes;
    private int _at;
    private int _end;
    private long _start;
    private int _summed;
    private ulong _checksum;
    private byte[] _text = new byte[1024];

    /// <summary>Initializes a reader that reads from a stream.</summary>
    /// <param name="source">The stream to read from.</param>
    /// <param name="maxStringLength">
    /// The maximum length of a string, in bytes. Longer strings are rejected because they can't be stored.
    /// </param>
    public RdbReader(Stream source, int maxStringLength = StoreSettings.MaxBlockBytes)
    {
        _source = source;
        _bytes = new byte[BufferBytes];
        _maxStringLength = maxStringLength;
    }

    /// <summary>Initializes a reader that reads from a byte array.</summary>
    /// <inheritdoc cref="RdbReader(Stream, int)" path="/param"/>
    public RdbReader(byte[] bytes, int maxStringLength = StoreSettings.MaxBlockBytes)
    {
        _bytes = bytes;
        _end = bytes.Length;
        _maxStringLength = maxStringLength;
    }

    /// <summary>Gets the number of bytes read so far.</summary>
    public long Position => _start + _at;

    /// <summary>Returns the checksum of all bytes read so far.</summary>
    public ulong Checksum()
    {
        _checksum = Crc64.Append(_checksum, _bytes.AsSpan(_summed, _at - _summed));
        _summed = _at;
        return _checksum;
    }

    /// <summary>Reads the specified number of bytes.</summary>
    /// <exception cref="RdbException">The data ends before that many bytes have been read.</exception>
    public ReadOnlySpan<byte> Read(int count)
    {
        if (_end - _at < count)
        {
            Fill(count);
        }

        var bytes = _bytes.AsSpan(_at, count);
        _at += count;
        return bytes;
    }

    public byte ReadByte()
    {
        if (_at == _end)
        {
            Fill(1);
        }

        return _bytes[_at++];
    }

    public long ReadInt64() => BinaryPrimitives.ReadInt64LittleEndian(Read(sizeof(long)));

    public double ReadDouble() => BinaryPrimitives.ReadDoubleLittleEndian(Read(sizeof(double)));

    /// <summary>Reads a length-encoded integer, such as an element count. Throws if a string encoding marker is found instead.</summary>
    public ulong ReadLength()
    {
        var length = ReadLength(out var isEncoded);
        return isEncoded ? throw Error("Expected a length but found a string encoding marker") : length;
    }

    /// <summary>Reads a string in any encoding: raw, integer, or LZF-compressed.</summary>
    public ReadOnlySpan<byte> ReadString()
    {
        var length = ReadLength(out var isEncoded);
        if (!isEncoded)
        {
            return Read(CheckLength(length));
        }

        switch ((RdbStringEncoding)length)
        {
            case RdbStringEncoding.Int8:
                return FormatInteger((sbyte)ReadByte());
            case RdbStringEncoding.Int16:
                return FormatInteger(BinaryPrimitives.ReadInt16LittleEndian(Read(sizeof(short))));
            case RdbStringEncoding.Int32:
                return FormatInteger(BinaryPrimitives.ReadInt32LittleEndian(Read(sizeof(int))));
            case RdbStringEncoding.Lzf:
                return ReadCompressed();
            default:
                throw Error($"Unknown string encoding {length}");
        }
    }

    /// <summary>Creates an exception for invalid data at the current position.</summary>
    public RdbException Error(string reason) => new(reason, Position);

    /// <summary>Creates an exception for valid but unsupported data at the current position.</summary>
    public RdbException Unsupported(string reason) => new(reason, Position) { IsUnsupported = true };

    private ulong ReadLength(out bool isEncoded)
    {
        var first = ReadByte();
        isEncoded = first >> 6 == RdbLength.Encoded;
        switch (first >> 6)
        {
            case RdbLength.Bits6 or RdbLength.Encoded:
                return first & 0x3fu;
            case RdbLength.Bits14:
                return ((first & 0x3fu) << 8) | ReadByte();
            default:
                return first switch
                {
                    RdbLength.Bits32 => BinaryPrimitives.ReadUInt32BigEndian(Read(sizeof(uint))),
                    RdbLength.Bits64 => BinaryPrimitives.ReadUInt64BigEndian(Read(sizeof(ulong))),
                    _ => throw Error($"Unknown length encoding 0x{first:x2}"),
                };
        }
    }

    private ReadOnlySpan<byte> ReadCompressed()
    {
        var compressedLength = CheckLength(ReadLength());
        var claimedLength = ReadLength();
        if (claimedLength > (ulong)compressedLength * MaxExpansionRatio)
        {
            throw Error($"A compressed string of {compressedLength} bytes declares an invalid original length of {claimedLength} bytes");
        }

        var length = CheckLength(claimedLength);
        var compressed = Read(compressedLength);
        if (_text.Length < length)
        {
            _text = new byte[length];
        }

        var text = _text.AsSpan(0, length);
        return Lzf.TryDecompress(compressed, text) ? text : throw Error("A compressed string is corrupt");
    }

    private ReadOnlySpan<byte> FormatInteger(int number)
    {
        Utf8Formatter.TryFormat(number, _text, out var length);
        return _text.AsSpan(0, length);
    }

    private int CheckLength(ulong length) =>
        length <= (ulong)_maxStringLength
            ? (int)length
            : throw Error($"A string declares a length of {length} bytes, which exceeds the maximum of {_maxStringLength}");

    /// <summary>
    /// Reads from the stream until the specified number of bytes is buffered. The buffer grows only as data arrives, because the requested
    /// count may come from a corrupt length.
    /// </summary>
    private void Fill(int count)
    {
        Checksum();
        if (_source is null)
        {
            throw UnexpectedEnd();
        }

        _bytes.AsSpan(_at, _end - _at).CopyTo(_bytes);
        _start += _at;
        _end -= _at;
        _at = 0;
        _summed = 0;
        while (_end < count)
        {
            if (_end == _bytes.Length)
            {
                Array.Resize(ref _bytes, (int)Math.Min(Array.MaxLength, _bytes.Length * 2L));
            }

            var read = _source.Read(_bytes, _end, _bytes.Length - _end);
            if (read == 0)
            {
                throw UnexpectedEnd();
            }

            _end += read;
        }
    }

    private RdbException UnexpectedEnd() => new("Unexpected end of data", _start + _end);
}
