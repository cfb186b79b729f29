namespace RedisLib.Resp;

/// <summary>
/// Reads commands from a log such as an append-only file. Unlike client input, a log can contain only arrays of bulk strings and comment
/// lines that start with <c>#</c>.
/// </summary>
internal sealed class RespLogReader
{
    /// <summary>The maximum length of a header or comment line, in bytes.</summary>
    private const int MaxLineBytes = 1024;

    private RespRequest.Segment[] _segments = new RespRequest.Segment[8];

    /// <summary>Reads the next request from a log.</summary>
    /// <param name="log">The buffer that contains part of the log.</param>
    /// <param name="start">The offset of the request, or of any comments that precede it.</param>
    /// <param name="end">The offset at which the valid data ends.</param>
    /// <param name="request">The request. It references <paramref name="log"/> and is valid until the next call.</param>
    /// <param name="next">
    /// The offset after the request. If the request is incomplete, the offset of the remaining data after any complete comments.
    /// </param>
    /// <returns><see langword="true"/> if a complete request was read; otherwise, <see langword="false"/>.</returns>
    /// <exception cref="RespProtocolException">
    /// The data is not a valid request. The reported offset is relative to the start of <paramref name="log"/>.
    /// </exception>
    public bool TryRead(byte[] log, int start, int end, out RespRequest request, out int next)
    {
        ArgumentNullException.ThrowIfNull(log);
        request = default;
        next = start;
        while (next < end && log[next] == (byte)'#')
        {
            var commentEnd = next;
            if (!TryReadLine(log, ref commentEnd, end, out _))
            {
                return false;
            }

            next = commentEnd;
        }

        var at = next;
        if (!TryReadNumber(log, (byte)'*', ref at, end, out var count))
        {
            return false;
        }

        if (count == 0)
        {
            throw new RespProtocolException("The request is empty", next);
        }

        for (var i = 0; i < count; i++)
        {
            if (!TryReadString(log, i, ref at, end))
            {
                return false;
            }
        }

        request = new RespRequest(log, _segments, count);
        next = at;
        return true;
    }

    private bool TryReadString(byte[] log, int index, ref int at, int end)
    {
        if (!TryReadNumber(log, (byte)'$', ref at, end, out var length))
        {
            return false;
        }

        var stringEnd = (long)at + length;
        if (!TryMatch(log, (byte)'\r', stringEnd, end) || !TryMatch(log, (byte)'\n', stringEnd + 1, end))
        {
            return false;
        }

        if (index == _segments.Length)
        {
            Array.Resize(ref _segments, index * 2);
        }

        _segments[index] = new RespRequest.Segment(at, length);
        at += length + RespHeader.LineEndLength;
        return true;
    }

    /// <summary>Reads an array or bulk string header, such as <c>*3\r\n</c> or <c>$3\r\n</c>.</summary>
    private static bool TryReadNumber(byte[] log, byte type, ref int at, int end, out int number)
    {
        number = 0;
        var start = at;
        if (!TryMatch(log, type, start, end) || !TryReadLine(log, ref at, end, out var line))
        {
            return false;
        }

        foreach (var digit in line[1..])
        {
            var value = (10L * number) + digit - '0';
            if (!char.IsAsciiDigit((char)digit) || value > Array.MaxLength)
            {
                throw new RespProtocolException("The length is not a number or is too large", start);
            }

            number = (int)value;
        }

        return line.Length > 1 ? true : throw new RespProtocolException("The length is missing", start);
    }

    private static bool TryReadLine(byte[] log, ref int at, int end, out ReadOnlySpan<byte> line)
    {
        var rest = log.AsSpan(at, Math.Min(end - at, MaxLineBytes));
        var length = rest.IndexOf((byte)'\n');
        if (length < 0 && rest.Length == MaxLineBytes)
        {
            throw new RespProtocolException("The line is too long", at);
        }

        if (length == 0 || (length > 0 && rest[length - 1] != (byte)'\r'))
        {
            throw new RespProtocolException("The line does not end with CRLF", at);
        }

        line = length < 0 ? default : rest[..(length - 1)];
        at += length < 0 ? 0 : length + 1;
        return length >= 0;
    }

    /// <summary>
    /// Checks for the expected byte at an offset. Returns <see langword="false"/> if the offset is past the end of the data, and throws if
    /// the byte doesn't match.
    /// </summary>
    private static bool TryMatch(byte[] log, byte expected, long at, int end) =>
        at < end && (log[at] == expected
            ? true
            : throw new RespProtocolException($"Expected 0x{expected:x2}, found 0x{log[at]:x2}", at));
}
