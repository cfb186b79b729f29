namespace RedisLib.Resp;

/// <summary>Writes RESP headers, which consist of a type byte, a number and <c>\r\n</c>.</summary>
internal static class RespHeader
{
    public const int LineEndLength = 2;

    /// <summary>The maximum length of a header in bytes: the type byte, up to 20 characters for a 64-bit integer, and CRLF.</summary>
    public const int MaxLength = 1 + 20 + LineEndLength;

    /// <summary>Returns the number of bytes that <see cref="Write"/> writes.</summary>
    public static int Size(long number) => 1 + RespNumbers.CountDigits(number) + LineEndLength;

    /// <summary>Writes a header such as <c>$5\r\n</c> and returns the number of bytes written.</summary>
    public static int Write(Span<byte> target, byte type, long number)
    {
        target[0] = type;
        if (number is >= 0 and <= 9)
        {
            target[3] = (byte)'\n';
            target[2] = (byte)'\r';
            target[1] = (byte)('0' + number);
            return 4;
        }

        var length = 1 + RespNumbers.Format(number, target[1..]);
        return length + WriteLineEnd(target[length..]);
    }

    public static int WriteLineEnd(Span<byte> target)
    {
        target[1] = (byte)'\n';
        target[0] = (byte)'\r';
        return LineEndLength;
    }
}
