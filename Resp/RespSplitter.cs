namespace RedisLib.Resp;

/// <summary>
/// Finds the boundaries of RESP2 and RESP3 values in a byte stream so that the values can be forwarded unchanged. Only an incomplete line
/// is buffered. This class is not thread-safe.
/// </summary>
/// <remarks>Streamed strings and aggregates (<c>$?</c>, <c>*?</c>) are rejected, because servers send the length up front.</remarks>
internal sealed class RespSplitter
{
    /// <summary>The maximum length of a line, in bytes. Most lines are short, but an error message can quote part of a request.</summary>
    private const int MaxLineBytes = 64 * 1024;

    /// <summary>
    /// The maximum element count or string length accepted in a header. The limit keeps the running totals from overflowing.
    /// </summary>
    private const long MaxLength = int.MaxValue;

    private readonly PartialLine _line = new();

    /// <summary>The number of nested values that remain before the top-level value is complete.</summary>
    private long _valuesLeft;

    /// <summary>The number of bytes remaining in the current bulk string, including its trailing CRLF.</summary>
    private long _bytesLeft;

    private long _offset;

    /// <summary>Advances to the end of the current value.</summary>
    /// <param name="unread">The available bytes. On return, contains the bytes that follow the value.</param>
    /// <returns><see langword="true"/> if the end of the value was reached, or <see langword="false"/> if more bytes are needed.</returns>
    /// <exception cref="RespProtocolException">The data is not valid RESP. The splitter can't be used afterward.</exception>
    public bool TryEnd(ref ReadOnlySpan<byte> unread)
    {
        while (!unread.IsEmpty)
        {
            var before = unread.Length;
            var isStep = _bytesLeft > 0 ? Skip(ref unread) : TryReadLine(ref unread);
            _offset += before - unread.Length;
            if (isStep && _valuesLeft == 0 && _bytesLeft == 0)
            {
                return true;
            }
        }

        return false;
    }

    private bool Skip(ref ReadOnlySpan<byte> unread)
    {
        var count = (int)Math.Min(_bytesLeft, unread.Length);
        unread = unread[count..];
        _bytesLeft -= count;
        return true;
    }

    private bool TryReadLine(ref ReadOnlySpan<byte> unread)
    {
        var end = unread.IndexOf((byte)'\n');
        if ((end < 0 ? unread.Length : end) + _line.Length > MaxLineBytes)
        {
            throw new RespProtocolException($"A line is longer than {MaxLineBytes} bytes", _offset);
        }

        if (end < 0)
        {
            _line.Append(unread);
            unread = default;
            return false;
        }

        var line = _line.Complete(unread[..end]);
        unread = unread[(end + 1)..];
        if (line is not [_, .., (byte)'\r'])
        {
            throw new RespProtocolException(@"A line must start with a type byte and end with \r\n", _offset);
        }

        Count(line[0], line[1..^1]);
        return true;
    }

    /// <summary>Updates the number of remaining values and bytes after reading a line.</summary>
    private void Count(byte type, ReadOnlySpan<byte> text)
    {
        // This line starts either the top-level value or one of the remaining elements.
        var others = Math.Max(0, _valuesLeft - 1);
        switch (type)
        {
            case (byte)'+' or (byte)'-' or (byte)':' or (byte)',' or (byte)'#' or (byte)'_' or (byte)'(':
                _valuesLeft = others;
                break;
            case (byte)'$' or (byte)'!' or (byte)'=':
                _bytesLeft = ParseLength(text) is >= 0 and var length ? length + RespHeader.LineEndLength : 0;
                _valuesLeft = others;
                break;
            case (byte)'*' or (byte)'~' or (byte)'>':
                _valuesLeft = others + Math.Max(0, ParseLength(text));
                break;
            case (byte)'%':
                _valuesLeft = others + (2 * Math.Max(0, ParseLength(text)));
                break;
            case (byte)'|':
                // Add one for the value that follows the attribute.
                _valuesLeft = others + (2 * Math.Max(0, ParseLength(text))) + 1;
                break;
            default:
                throw new RespProtocolException($"Unknown type byte 0x{type:x2}", _offset);
        }
    }

    /// <summary>Parses the length in a header. A length of -1 represents a RESP2 null.</summary>
    private long ParseLength(ReadOnlySpan<byte> text) => RespNumbers.TryParse(text, out long length) && length is >= -1 and <= MaxLength
        ? length
        : throw new RespProtocolException("A length is not a number or is out of range", _offset);
}
