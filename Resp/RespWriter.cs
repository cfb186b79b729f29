using System.Runtime.CompilerServices;
using System.Text;

namespace RedisLib.Resp;

/// <summary>
/// Writes RESP values to a reusable buffer that grows as needed. RESP3 types are written as their RESP2 equivalents when the peer uses
/// RESP2. This class is not thread-safe.
/// </summary>
/// <param name="version">The protocol version that the peer uses.</param>
internal sealed class RespWriter(RespVersion version = RespVersion.Resp3)
{
    /// <summary>
    /// The maximum buffer size, in bytes, that <see cref="Clear"/> retains. Larger buffers are released so that one large reply doesn't
    /// hold memory indefinitely.
    /// </summary>
    private const int MaxRetainedBytes = 1024 * 1024;

    /// <summary>
    /// The largest buffer size, in bytes, that is cheap to allocate. Larger buffers cause page faults and full garbage collections, so they
    /// are reused when possible.
    /// </summary>
    private const int MaxCheapBytes = 64 * 1024;

    /// <summary>
    /// The maximum size, in bytes, of a released buffer that can be reused. Reusing a larger one would let much smaller replies keep it
    /// alive.
    /// </summary>
    private const int MaxReusedBytes = 8 * MaxRetainedBytes;

    private const int InitialBufferSize = 1024;

    /// <summary>The maximum length of a single value, in bytes, such that it fits in an array together with its header and CRLF.</summary>
    private static readonly int MaxItemBytes = Array.MaxLength - RespHeader.MaxLength - RespHeader.LineEndLength;

    private byte[] _buffer = new byte[InitialBufferSize];
    private int _count;

    /// <summary>
    /// A weak reference to the buffer that <see cref="Clear"/> last released. The next large reply reuses the buffer if it hasn't been
    /// garbage collected.
    /// </summary>
    private WeakReference<byte[]>? _releasedBuffer;

    /// <summary>Gets or sets the protocol version that the peer uses, as negotiated by <c>HELLO</c>.</summary>
    public RespVersion Version { get; set; } = version;

    /// <summary>Gets the bytes written since the last call to <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> Written => _buffer.AsMemory(0, _count);

    /// <summary>Gets the number of bytes written since the last call to <see cref="Clear"/>.</summary>
    public int WrittenCount => _count;

    /// <summary>Gets the size of the buffer, in bytes.</summary>
    public int Capacity => _buffer.Length;

    private bool IsResp3 => Version == RespVersion.Resp3;

    /// <summary>
    /// Gets a value indicating whether the output exceeded the maximum buffer size of 2 GB. If so, <see cref="Written"/> is incomplete.
    /// </summary>
    public bool IsOverflowed { get; private set; }

    /// <summary>Discards all written bytes and resets the writer for reuse.</summary>
    public void Clear()
    {
        _count = 0;
        IsOverflowed = false;
        if (_buffer.Length > MaxRetainedBytes)
        {
            _releasedBuffer = _buffer.Length <= MaxReusedBytes ? new(_buffer) : null;
            _buffer = new byte[InitialBufferSize];
        }
    }

    /// <summary>
    /// Removes bytes from the start of the buffer. This keeps a buffer that is never fully drained from growing indefinitely.
    /// </summary>
    /// <param name="count">The number of bytes to remove.</param>
    public void Drop(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)_count, nameof(count));
        _buffer.AsSpan(count, _count - count).CopyTo(_buffer);
        _count -= count;
    }

    /// <summary>Removes the most recently written bytes.</summary>
    /// <param name="count">The number of bytes to remove.</param>
    public void DropLast(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)_count, nameof(count));
        _count -= count;
    }

    /// <summary>Gets the size of the buffer, in bytes.</summary>
    public int BufferBytes => _buffer.Length;

    /// <summary>Writes bytes that are already RESP-encoded.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void WriteRaw(ReadOnlySpan<byte> resp)
    {
        if (IsTooLong(resp.Length))
        {
            return;
        }

        var target = Reserve(resp.Length);
        resp.CopyTo(target);
        _count += resp.Length;
    }

    /// <summary>Writes a simple string. The text must not contain line breaks.</summary>
    public void WriteSimpleString(ReadOnlySpan<byte> text) => WriteLine((byte)'+', text);

    /// <summary>Writes the <c>+OK</c> reply.</summary>
    public void WriteOk() => WriteRaw("+OK\r\n"u8);

    /// <summary>
    /// Writes a simple error. Line breaks in the text are replaced with spaces, because they would terminate the error early.
    /// </summary>
    public void WriteError(ReadOnlySpan<byte> text)
    {
        WriteLine((byte)'-', text);
        if (IsOverflowed)
        {
            return;
        }

        var written = _buffer.AsSpan(_count - RespHeader.LineEndLength - text.Length, text.Length);
        written.Replace((byte)'\r', (byte)' ');
        written.Replace((byte)'\n', (byte)' ');
    }

    /// <summary>Writes an integer, such as <c>:42</c>.</summary>
    public void WriteInteger(long number) => WriteHeader((byte)':', number);

    /// <summary>Writes a bulk string.</summary>
    public void WriteBulkString(ReadOnlySpan<byte> bytes) => WritePrefixed((byte)'$', bytes);

    /// <summary>
    /// Writes a bulk string header, such as <c>$5</c>. The caller must then write <paramref name="length"/> bytes followed by CRLF.
    /// </summary>
    public void WriteBulkHeader(int length) => WriteHeader((byte)'$', length);

    /// <summary>Writes text as a UTF-8 bulk string.</summary>
    public void WriteBulkString(string text)
    {
        var length = Encoding.UTF8.GetByteCount(text);
        if (IsTooLong(length))
        {
            return;
        }

        WriteHeader((byte)'$', length);
        var target = Reserve(length + RespHeader.LineEndLength);
        _count += Encoding.UTF8.GetBytes(text, target);
        _count += RespHeader.WriteLineEnd(_buffer.AsSpan(_count));
    }

    /// <summary>Writes an integer as a bulk string of decimal digits.</summary>
    public void WriteBulkInteger(long number)
    {
        Span<byte> digits = stackalloc byte[RespNumbers.MaxLength];
        WriteBulkString(digits[..RespNumbers.Format(number, digits)]);
    }

    /// <summary>Writes a null value: <c>_</c> in RESP3, or a null bulk string in RESP2.</summary>
    public void WriteNull() => WriteRaw(IsResp3 ? "_\r\n"u8 : "$-1\r\n"u8);

    /// <summary>Writes a null array: <c>_</c> in RESP3, or <c>*-1</c> in RESP2.</summary>
    public void WriteNullArray() => WriteRaw(IsResp3 ? "_\r\n"u8 : "*-1\r\n"u8);

    /// <summary>Writes a Boolean. In RESP2, it is written as the integer 1 or 0.</summary>
    public void WriteBoolean(bool value) =>
        WriteRaw(IsResp3 ? (value ? "#t\r\n"u8 : "#f\r\n"u8) : (value ? ":1\r\n"u8 : ":0\r\n"u8));

    /// <summary>Writes a double. In RESP2, it is written as a bulk string.</summary>
    public void WriteDouble(double number)
    {
        Span<byte> digits = stackalloc byte[RespNumbers.MaxLength];
        WriteDouble(digits[..RespNumbers.Format(number, digits)]);
    }

    /// <summary>Writes a double that is already formatted as text. In RESP2, it is written as a bulk string.</summary>
    public void WriteDouble(ReadOnlySpan<byte> digits)
    {
        if (IsResp3)
        {
            WriteLine((byte)',', digits);
        }
        else
        {
            WriteBulkString(digits);
        }
    }

    /// <summary>Writes a big number from its decimal digits. In RESP2, it is written as a bulk string.</summary>
    public void WriteBigNumber(ReadOnlySpan<byte> digits)
    {
        if (IsResp3)
        {
            WriteLine((byte)'(', digits);
        }
        else
        {
            WriteBulkString(digits);
        }
    }

    /// <summary>Writes a bulk error. In RESP2, it is written as a simple error.</summary>
    public void WriteBulkError(ReadOnlySpan<byte> text)
    {
        if (IsResp3)
        {
            WritePrefixed((byte)'!', text);
        }
        else
        {
            WriteError(text);
        }
    }

    /// <summary>Writes a verbatim string. In RESP2, it is written as a bulk string without the format prefix.</summary>
    /// <param name="content">A three-letter format, a colon, and the text, such as <c>txt:Some string</c>.</param>
    public void WriteVerbatimString(ReadOnlySpan<byte> content)
    {
        if (IsResp3)
        {
            WritePrefixed((byte)'=', content);
        }
        else
        {
            WriteBulkString(content[RespValue.VerbatimPrefixLength..]);
        }
    }

    /// <summary>Writes an array header. The caller must then write <paramref name="count"/> values.</summary>
    public void WriteArrayHeader(int count) => WriteHeader((byte)'*', count);

    /// <summary>Writes the reply to a HELP subcommand as an array of simple strings.</summary>
    public void WriteHelp(IReadOnlyList<string> lines)
    {
        ArgumentNullException.ThrowIfNull(lines);
        WriteArrayHeader(lines.Count);
        foreach (var line in lines)
        {
            WriteSimpleString(Encoding.UTF8.GetBytes(line));
        }
    }

    /// <summary>
    /// Writes a map header. The caller must then write <paramref name="pairs"/> key-value pairs. In RESP2, the map is written as a flat
    /// array.
    /// </summary>
    public void WriteMapHeader(int pairs) => WriteHeader(IsResp3 ? (byte)'%' : (byte)'*', IsResp3 ? pairs : 2L * pairs);

    /// <summary>Writes a set header, or an array header in RESP2.</summary>
    public void WriteSetHeader(int count) => WriteHeader(IsResp3 ? (byte)'~' : (byte)'*', count);

    /// <summary>Writes a push message header, or an array header in RESP2.</summary>
    public void WritePushHeader(int count) => WriteHeader(IsResp3 ? (byte)'>' : (byte)'*', count);

    /// <summary>
    /// Writes a RESP3 attribute header. The caller must then write <paramref name="pairs"/> key-value pairs, followed by the value that
    /// they describe.
    /// </summary>
    /// <exception cref="InvalidOperationException">The peer uses RESP2, which doesn't support attributes.</exception>
    public void WriteAttributeHeader(int pairs)
    {
        if (!IsResp3)
        {
            throw new InvalidOperationException("RESP2 doesn't support attributes. Omit them when the peer uses RESP2.");
        }

        WriteHeader((byte)'|', pairs);
    }

    /// <summary>Writes a value, including any nested values.</summary>
    public void Write(RespValue value)
    {
        switch (value.Type)
        {
            case RespType.Null when value.IsNullArray:
                WriteNullArray();
                break;
            case RespType.Null:
                WriteNull();
                break;
            case RespType.Integer:
                WriteInteger(value.AsInt64());
                break;
            case RespType.Boolean:
                WriteBoolean(value.AsBoolean());
                break;
            case RespType.Double:
                WriteDouble(value.AsDouble());
                break;
            case RespType.Array or RespType.Map or RespType.Set or RespType.Push:
                WriteAggregate(value);
                break;
            default:
                WriteText(value);
                break;
        }
    }

    private void WriteText(RespValue value)
    {
        switch (value.Type)
        {
            case RespType.SimpleString:
                WriteSimpleString(value.Content);
                break;
            case RespType.Error:
                WriteError(value.Content);
                break;
            case RespType.BigNumber:
                WriteBigNumber(value.Content);
                break;
            case RespType.BulkError:
                WriteBulkError(value.Content);
                break;
            case RespType.VerbatimString:
                WriteVerbatimString(value.Content);
                break;
            default:
                WriteBulkString(value.Content);
                break;
        }
    }

    private void WriteAggregate(RespValue value)
    {
        var items = value.AsArray();
        switch (value.Type)
        {
            case RespType.Map:
                WriteMapHeader(items.Count / 2);
                break;
            case RespType.Set:
                WriteSetHeader(items.Count);
                break;
            case RespType.Push:
                WritePushHeader(items.Count);
                break;
            default:
                WriteArrayHeader(items.Count);
                break;
        }

        foreach (var item in items)
        {
            Write(item);
        }
    }

    private void WriteHeader(byte type, long number)
    {
        var target = Reserve(RespHeader.MaxLength);
        _count += RespHeader.Write(target, type, number);
    }

    private void WritePrefixed(byte type, ReadOnlySpan<byte> bytes)
    {
        if (IsTooLong(bytes.Length))
        {
            return;
        }

        var target = Reserve(RespHeader.MaxLength + bytes.Length + RespHeader.LineEndLength);
        var start = RespHeader.Write(target, type, bytes.Length);
        bytes.CopyTo(target[start..]);
        _count += start + bytes.Length + RespHeader.WriteLineEnd(target[(start + bytes.Length)..]);
    }

    private void WriteLine(byte type, ReadOnlySpan<byte> text)
    {
        if (IsTooLong(text.Length))
        {
            return;
        }

        var target = Reserve(1 + text.Length + RespHeader.LineEndLength);
        target[0] = type;
        text.CopyTo(target[1..]);
        _count += 1 + text.Length + RespHeader.WriteLineEnd(target[(1 + text.Length)..]);
    }

    private Span<byte> Reserve(int bytes)
    {
        if (_buffer.Length - _count < bytes)
        {
            Grow(bytes);
        }

        return _buffer.AsSpan(_count);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Grow(int bytes)
    {
        if ((long)_count + bytes > Array.MaxLength)
        {
            Overflow();
        }

        if (_buffer.Length - _count < bytes)
        {
            // Add extra capacity after a large string so that the next write doesn't have to copy it to a new buffer.
            var wanted = (long)_count + bytes + (bytes > MaxRetainedBytes ? MaxRetainedBytes : 0);
            var larger = wanted > MaxCheapBytes && _releasedBuffer?.TryGetTarget(out var previous) == true && previous.Length >= wanted
                ? previous
                : LongBuffer.Allocate((int)Math.Min(Array.MaxLength, Math.Max(wanted, 2L * _buffer.Length)));
            _buffer.AsSpan(0, _count).CopyTo(larger);
            _buffer = larger;
        }
    }

    /// <summary>Determines whether a value is too large for any buffer, and marks the writer as overflowed if so.</summary>
    private bool IsTooLong(int bytes)
    {
        if (bytes <= MaxItemBytes)
        {
            return false;
        }

        Overflow();
        return true;
    }

    /// <summary>
    /// Marks the writer as overflowed and discards its output. This doesn't throw, so the caller can still complete its other side effects.
    /// </summary>
    private void Overflow()
    {
        IsOverflowed = true;
        _count = 0;
    }
}
