using System.Globalization;

namespace RedisLib.Resp;

/// <summary>
/// Parses the arguments of an inline command using the same rules as redis-cli. Arguments are separated by whitespace and can be quoted.
/// </summary>
internal static class InlineArgument
{
    /// <summary>Reads the next argument, removing its quotes and decoding its escape sequences in place.</summary>
    /// <param name="line">The line to parse. Its contents are modified.</param>
    /// <param name="at">The current position. It is set to the end of the line when there are no more arguments.</param>
    /// <param name="segment">The location of the decoded argument in <paramref name="line"/>.</param>
    /// <returns>
    /// <see langword="false"/> if there are no more arguments or the quotes are unbalanced. In the latter case, <paramref name="at"/> is
    /// before the end of the line.
    /// </returns>
    public static bool TryRead(Span<byte> line, ref int at, out RespRequest.Segment segment)
    {
        segment = default;
        while (at < line.Length && IsWhitespace(line[at]))
        {
            at++;
        }

        if (at == line.Length)
        {
            return false;
        }

        var first = at;
        var start = at;
        var write = at;
        while (at < line.Length && !IsWhitespace(line[at]))
        {
            var isValid = line[at] switch
            {
                (byte)'"' => TryReadDoubleQuoted(line, ref at, ref write),
                (byte)'\'' => TryReadSingleQuoted(line, ref at, ref write),
                _ => Copy(line, ref at, ref write),
            };
            if (!isValid)
            {
                at = first;
                return false;
            }
        }

        segment = new RespRequest.Segment(start, write - start);
        return true;
    }

    private static bool IsWhitespace(byte character) => character is (byte)' ' or (>= (byte)'\t' and <= (byte)'\r');

    private static bool Copy(Span<byte> line, ref int at, ref int write)
    {
        line[write++] = line[at++];
        return true;
    }

    /// <summary>
    /// Reads a double-quoted string. Supports the escape sequences <c>\n</c>, <c>\r</c>, <c>\t</c>, <c>\b</c>, <c>\a</c> and <c>\xHH</c>.
    /// Any other escaped character is taken literally.
    /// </summary>
    private static bool TryReadDoubleQuoted(Span<byte> line, ref int at, ref int write)
    {
        at++;
        while (at < line.Length && line[at] != (byte)'"')
        {
            if (line[at] != (byte)'\\' || at + 1 == line.Length)
            {
                line[write++] = line[at++];
            }
            else if (line[at + 1] == (byte)'x' && at + 3 < line.Length
                && byte.TryParse(line.Slice(at + 2, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code))
            {
                line[write++] = code;
                at += 4;
            }
            else
            {
                line[write++] = Unescape(line[at + 1]);
                at += 2;
            }
        }

        return TryReadClosingQuote(line, ref at);
    }

    /// <summary>Reads a single-quoted string. The only supported escape sequence is <c>\'</c>.</summary>
    private static bool TryReadSingleQuoted(Span<byte> line, ref int at, ref int write)
    {
        at++;
        while (at < line.Length && line[at] != (byte)'\'')
        {
            at += line[at..].StartsWith("\\'"u8) ? 1 : 0;
            line[write++] = line[at++];
        }

        return TryReadClosingQuote(line, ref at);
    }

    /// <summary>Consumes the closing quote and checks that it is followed by whitespace or the end of the line.</summary>
    private static bool TryReadClosingQuote(ReadOnlySpan<byte> line, ref int at) =>
        at < line.Length && (++at == line.Length || IsWhitespace(line[at]));

    private static byte Unescape(byte character) => character switch
    {
        (byte)'n' => (byte)'\n',
        (byte)'r' => (byte)'\r',
        (byte)'t' => (byte)'\t',
        (byte)'b' => (byte)'\b',
        (byte)'a' => 7,
        _ => character,
    };
}
