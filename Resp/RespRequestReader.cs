using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace RedisLib.Resp;

/// <summary>
/// Incrementally parses client requests, which are either arrays of bulk strings or inline commands. This class is not thread-safe.
/// </summary>
/// <remarks>
/// Data is received directly into the reader's buffer and arguments are slices of that buffer, so nothing is copied or allocated per
/// request. Call <see cref="Release"/> after processing the received requests. This lets all readers on a thread reuse one pooled buffer,
/// which stays in the CPU cache, and keeps idle connections from holding a buffer.
/// </remarks>
/// <param name="limits">
/// The initial input limits, or <see langword="null"/> to use <see cref="RespLimits.Default"/>. The aggregate limit applies to the number
/// of arguments.
/// </param>
internal sealed class RespRequestReader(RespLimits? limits = null)
{
    /// <summary>The minimum free space, in bytes, provided for a receive operation.</summary>
    private const int MinReceiveBytes = 16 * 1024;

    /// <summary>
    /// The size of a pooled buffer, in bytes. It holds a batch of pipelined requests and still fits in the CPU cache. Larger buffers are
    /// allocated for large requests and aren't pooled.
    /// </summary>
    private const int PooledBufferBytes = 64 * 1024;

    /// <summary>
    /// The maximum number of unread bytes that are copied out so that a pooled buffer can be released. If more bytes are unread, the reader
    /// keeps the buffer.
    /// </summary>
    private const int MaxCopiedBytes = MinReceiveBytes;

    /// <summary>The initial capacity of the argument array, which is enough for most requests.</summary>
    private const int InitialSegments = 8;

    /// <summary>The maximum capacity of the argument array that is retained after a large request.</summary>
    private const int MaxRetainedSegments = 64;

    /// <summary>
    /// The buffer grows to an argument's full declared length only after 1/16 of that length has been received. Until then it doubles, so a
    /// client can't reserve memory just by declaring a large length.
    /// </summary>
    private const int PreallocationDivisor = 16;

    /// <summary>
    /// The maximum header length, in bytes, that <see cref="TryReadFast"/> handles. It allows five digits, enough for any argument that
    /// fits in a pooled buffer.
    /// </summary>
    private const int MaxShortHeaderBytes = sizeof(ulong);

    /// <summary><c>\r\n</c> as a little-endian 16-bit integer.</summary>
    private const ushort LineEnd = 0x0a0d;

    private const int NoLength = -1;

    private RespRequest.Segment[] _segments = new RespRequest.Segment[InitialSegments];
    private byte[] _buffer = [];
    private int _start;
    private int _at;
    private int _end;
    private int _count;
    private int _expected = NoLength;
    private int _length = NoLength;
    private int _searched;
    private int _lineStart;
    private long _offset;
    private (int Start, int Count) _lastRequest;

    /// <summary>Gets or sets the input limits. A change applies to subsequent reads.</summary>
    public RespLimits Limits { get; set; } = limits ?? RespLimits.Default;

    /// <summary>Gets the number of bytes that have been received but not yet returned as a request.</summary>
    public int UnreadBytes => _end - _start;

    /// <summary>
    /// Gets the bytes that have been received but not yet returned as a request. The span is valid until the next method call.
    /// </summary>
    internal ReadOnlySpan<byte> Ahead => _buffer.AsSpan(_start, UnreadBytes);

    /// <summary>Gets the total number of bytes received.</summary>
    public long ReceivedBytesInAll => _offset + _end;

    /// <summary>Gets the total number of bytes consumed by the requests read so far, including the most recent one.</summary>
    public long ReadBytesInAll => _offset + _start;

    /// <summary>Gets the size of the buffer, in bytes.</summary>
    public int BufferBytes => _buffer.Length;

    /// <summary>
    /// Returns the buffer to receive data into. Call <see cref="Advance"/> afterward with the number of bytes received. This method
    /// invalidates previously read requests.
    /// </summary>
    public Memory<byte> GetBuffer()
    {
        Compact();
        var announced = _length == NoLength ? 0 : (long)_at + _length + RespHeader.LineEndLength;
        var wanted = (int)Math.Clamp(announced - _end, MinReceiveBytes, PooledBufferBytes);
        if (_buffer.Length - _end < wanted)
        {
            Replace(
                (long)_end + wanted <= PooledBufferBytes
                    ? ArrayPool<byte>.Shared.Rent(PooledBufferBytes)
                    : Allocate((long)_end + wanted, announced));
        }

        return _buffer.AsMemory(_end);
    }

    /// <summary>Notifies the reader that data was written to the buffer returned by <see cref="GetBuffer"/>.</summary>
    /// <param name="count">The number of bytes received.</param>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _buffer.Length - _end);
        _end += count;
    }

    /// <summary>Reads the next request if it has been fully received.</summary>
    /// <param name="request">The request, which is valid until the next method call.</param>
    /// <exception cref="RespProtocolException">
    /// The data is not a valid request or exceeds the limits. The caller should close the connection.
    /// </exception>
    public bool TryRead(out RespRequest request)
    {
        request = default;
        if (_expected == NoLength && (_at == _end || (!TryReadFast() && !TryBegin())))
        {
            return false;
        }

        while (_count < _expected)
        {
            if (!TryReadArgument())
            {
                return false;
            }
        }

        request = new RespRequest(_buffer, _segments, _count);
        _lastRequest = (_start, _count);
        _start = _at;
        _count = 0;
        _expected = NoLength;
        return true;
    }

    /// <summary>
    /// Pushes back the last request so that the next read returns it again. No data may be received between reading the request and calling
    /// this method.
    /// </summary>
    public void Unread()
    {
        (_start, _count) = _lastRequest;
        _expected = _count;
    }

    /// <summary>
    /// Releases the buffer unless it holds a large amount of unread data. This method invalidates previously read requests.
    /// </summary>
    public void Release()
    {
        Compact();
        if (_end == 0 || (_buffer.Length >= PooledBufferBytes && _end <= MaxCopiedBytes))
        {
            Replace(_end == 0 ? [] : new byte[_end]);
        }

        if (_segments.Length > MaxRetainedSegments && _count <= InitialSegments)
        {
            Array.Resize(ref _segments, InitialSegments);
        }
    }

    /// <summary>
    /// Skips one complete request in order to look ahead in the input. Returns <see langword="false"/> unless the request is an array of
    /// short bulk strings. Limits are not enforced.
    /// </summary>
    /// <param name="bytes">The input. On success, contains the bytes after the skipped request.</param>
    /// <param name="argument">The first argument after the command name, or an empty span if there is none.</param>
    internal static bool TrySkip(scoped ref ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> argument)
    {
        argument = default;
        var at = 0;
        var count = ReadShortHeader(bytes, ref at, (byte)'*');
        for (var i = 0; i < count; i++)
        {
            if (!TryReadShortString(bytes, ref at, out var segment))
            {
                return false;
            }

            if (i == 1)
            {
                argument = bytes.Slice(segment.Start, segment.Length);
            }
        }

        bytes = bytes[at..];
        return count > 0;
    }

    /// <summary>
    /// The fast path, which parses a short, complete, well-formed request in a single pass. Returns <see langword="false"/> to fall back to
    /// the incremental parser.
    /// </summary>
    private bool TryReadFast()
    {
        var (segments, limits, at) = (_segments, Limits, _at);
        var bytes = new ReadOnlySpan<byte>(_buffer, 0, _end);
        var count = ReadShortHeader(bytes, ref at, (byte)'*');
        if ((uint)count > segments.Length || count > limits.MaxAggregateItems || limits.MaxLineBytes < MaxShortHeaderBytes)
        {
            return false;
        }

        for (var i = 0; i < count; i++)
        {
            if (!TryReadShortString(bytes, ref at, out var segment) || segment.Length > limits.MaxBulkBytes)
            {
                return false;
            }

            segments[i] = segment;
        }

        (_at, _count, _expected, _searched) = (at, count, count, 0);
        return true;
    }

    /// <summary>Reads a short bulk string, such as <c>$3\r\nkey\r\n</c>, if it has been fully received.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryReadShortString(ReadOnlySpan<byte> bytes, ref int at, out RespRequest.Segment segment)
    {
        var length = ReadShortHeader(bytes, ref at, (byte)'$');
        segment = new RespRequest.Segment(at, length);
        if (length < 0 || length + RespHeader.LineEndLength > bytes.Length - at)
        {
            return false;
        }

        at += length + RespHeader.LineEndLength;
        return bytes[at - 2] == '\r' && bytes[at - 1] == '\n';
    }

    /// <summary>
    /// Reads a header such as <c>$12\r\n</c> and returns the number in it, or <see cref="NoLength"/> if the header is incomplete or doesn't
    /// contain a short positive number.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadShortHeader(ReadOnlySpan<byte> bytes, ref int at, byte marker)
    {
        // Load the entire header with one 64-bit read, then shift out one byte at a time.
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(bytes[at..], out var header)
            || (byte)header != marker
            || !char.IsBetween((char)(byte)(header >> 8), '1', '9'))
        {
            return NoLength;
        }

        var (number, end) = ((byte)(header >> 8) - '0', at + 2);
        for (header >>= 16; (ushort)header != LineEnd; header >>= 8, end++)
        {
            if (!char.IsAsciiDigit((char)(byte)header))
            {
                return NoLength;
            }

            number = (number * 10) + (byte)header - '0';
        }

        at = end + RespHeader.LineEndLength;
        return number;
    }

    /// <summary>Reads the start of a request, which is either an array header such as <c>*3\r\n</c> or an entire inline command.</summary>
    private bool TryBegin()
    {
        if (!TryReadLine(out var line))
        {
            return false;
        }

        if (line is not [(byte)'*', ..])
        {
            SplitInline(line);
            _expected = _count;
            return true;
        }

        // Treat a negative count as an empty request, as redis-server does.
        _expected = Math.Max(0, ParseLength(line[1..], Limits.MaxAggregateItems, "multibulk"));
        return true;
    }

    /// <summary>Reads one bulk string argument, such as <c>$3\r\nkey\r\n</c>.</summary>
    private bool TryReadArgument()
    {
        if (_length == NoLength)
        {
            if (!TryReadLine(out var line))
            {
                return false;
            }

            if (line is not [(byte)'$', ..])
            {
                throw Malformed($"expected '$', got '{(line.IsEmpty ? ' ' : (char)line[0])}'");
            }

            _length = ParseLength(line[1..], Limits.MaxBulkBytes, "bulk");
            if (_length < 0)
            {
                _length = NoLength;
                throw Malformed("invalid bulk length");
            }
        }

        if (_end - _at < _length + RespHeader.LineEndLength)
        {
            return false;
        }

        if (!_buffer.AsSpan(_at + _length, RespHeader.LineEndLength).SequenceEqual("\r\n"u8))
        {
            throw Malformed("expected CRLF after bulk string");
        }

        AddSegment(_at, _length);
        _at += _length + RespHeader.LineEndLength;
        _searched = 0;
        _length = NoLength;
        return true;
    }

    private bool TryReadLine(out ReadOnlySpan<byte> line)
    {
        var bytes = _buffer.AsSpan(_at, _end - _at);
        var end = bytes[_searched..].IndexOf((byte)'\n');
        if ((end < 0 ? bytes.Length : _searched + end) > Limits.MaxLineBytes)
        {
            throw Malformed(_count == 0 && _expected == NoLength ? "too big inline request" : "too big count string");
        }

        if (end < 0)
        {
            _searched = bytes.Length;
            line = default;
            return false;
        }

        line = bytes[..(_searched + end)];
        _lineStart = _at;
        _at += line.Length + 1;
        _searched = 0;
        if (line is [.., (byte)'\r'])
        {
            line = line[..^1];
        }

        return true;
    }

    /// <summary>
    /// Splits an inline command into arguments at whitespace, honoring single and double quotes as redis-cli does. Escape sequences are
    /// decoded in place.
    /// </summary>
    private void SplitInline(ReadOnlySpan<byte> line)
    {
        var text = _buffer.AsSpan(_lineStart, line.Length);
        var at = 0;
        while (InlineArgument.TryRead(text, ref at, out var segment))
        {
            AddSegment(_lineStart + segment.Start, segment.Length);
        }

        if (at < text.Length)
        {
            throw Malformed("unbalanced quotes in request");
        }
    }

    private void AddSegment(int start, int length)
    {
        if (_count == _segments.Length)
        {
            Array.Resize(ref _segments, _count * 2);
        }

        _segments[_count++] = new RespRequest.Segment(start, length);
    }

    private int ParseLength(ReadOnlySpan<byte> text, int limit, string kind) =>
        !RespNumbers.TryParseLength(text, out long number) || number > int.MaxValue
            ? throw Malformed($"invalid {kind} length")
            : number <= limit ? (int)Math.Max(number, NoLength) : throw Malformed($"{Limits.ExcessName} {kind} length");

    /// <summary>Moves the unread bytes to the front of the buffer.</summary>
    private void Compact()
    {
        if (_start == 0)
        {
            return;
        }

        var unread = _end - _start;
        _buffer.AsSpan(_start, unread).CopyTo(_buffer);
        for (var i = 0; i < _count; i++)
        {
            _segments[i] = new RespRequest.Segment(_segments[i].Start - _start, _segments[i].Length);
        }

        _offset += _start;
        _at -= _start;
        _end = unread;
        _start = 0;
    }

    /// <summary>Allocates a larger buffer for a request that doesn't fit in a pooled buffer.</summary>
    private byte[] Allocate(long minSize, long announced)
    {
        var doubled = Math.Max(minSize, _buffer.Length * 2L);
        var bytes = announced > doubled && _end >= announced / PreallocationDivisor ? announced + MinReceiveBytes : doubled;
        return LongBuffer.Allocate((int)Math.Min(Array.MaxLength, bytes));
    }

    /// <summary>Copies the unread bytes to a new buffer and returns the old buffer to the pool if it was rented.</summary>
    private void Replace(byte[] buffer)
    {
        _buffer.AsSpan(0, _end).CopyTo(buffer);
        if (_buffer.Length == PooledBufferBytes)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        _buffer = buffer;
    }

    private RespProtocolException Malformed(string message) => new($"Protocol error: {message}", _offset + _start);
}
