namespace RedisLib.Resp;

/// <summary>
/// Finds where RESP2 and RESP3 values end in a stream of bytes that comes in pieces of any size, so that they can be forwarded unchanged.
/// Nothing is kept of them but the line that is incomplete. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Streamed strings and aggregates (<c>$?</c>, <c>*?</c>) are refused: they are for senders that do not know the length yet, and servers
/// do.
/// </remarks>
public sealed class RespSplitter
{
    /// <summary>A line is a header, a number or a short text; errors repeat something of a request.</summary>
    private const int MaxLineBytes = 64 * 1024;

    /// <summary>More items or bytes than this are no reply, and their sum must not overflow.</summary>
    private const long MaxLength = int.MaxValue;

    private readonly OpenLine _line = new();

    /// <summary>The number of values that are still to end until the whole one does.</summary>
    private long _valuesLeft;

    /// <summary>The number of bytes of a string that are still to come, its line end included.</summary>
    private long _bytesLeft;

    private long _offset;

    /// <summary>Goes over bytes up to the end of the value that is under way.</summary>
    /// <param name="unread">The bytes at hand; on return, those that belong to later values.</param>
    /// <returns>Whether the value has ended; false when all bytes belong to it and more are to come.</returns>
    /// <exception cref="RespProtocolException">The bytes are not RESP; the splitter is of no more use.</exception>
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
            throw new RespProtocolException(@"A line does not begin with a type byte and end with \r\n", _offset);
        }

        Count(line[0], line[1..^1]);
        return true;
    }

    /// <summary>Counts the values that a line begins or ends.</summary>
    private void Count(byte type, ReadOnlySpan<byte> text)
    {
        // The new value is an expected item, or the top-level value.
        var others = Math.Max(0, _valuesLeft - 1);
        switch (type)
        {
            case (byte)'+' or (byte)'-' or (byte)':' or (byte)',' or (byte)'#' or (byte)'_' or (byte)'(':
                _valuesLeft = others;
                break;
            case (byte)'$' or (byte)'!' or (byte)'=':
                _bytesLeft = Length(text) is >= 0 and var length ? length + RespHeader.LineEndLength : 0;
                _valuesLeft = others;
                break;
            case (byte)'*' or (byte)'~' or (byte)'>':
                _valuesLeft = others + Math.Max(0, Length(text));
                break;
            case (byte)'%':
                _valuesLeft = others + (2 * Math.Max(0, Length(text)));
                break;
            case (byte)'|':
                // An attribute stands before the value that it describes.
                _valuesLeft = others + (2 * Math.Max(0, Length(text))) + 1;
                break;
            default:
                throw new RespProtocolException($"A value begins with the byte 0x{type:x2}, which is no type", _offset);
        }
    }

    /// <summary>A length, or -1 for the null of RESP2.</summary>
    private long Length(ReadOnlySpan<byte> text) => RespNumbers.TryParse(text, out long length) && length is >= -1 and <= MaxLength
        ? length
        : throw new RespProtocolException("A length is not a number that a length can be", _offset);
}
