using System.Buffers;
using System.Buffers.Text;
using System.Globalization;

namespace RedisLib.Resp;

/// <summary>Formats and parses numbers in RESP format.</summary>
internal static class RespNumbers
{
    private static readonly SearchValues<byte> DoubleCharacters = SearchValues.Create("0123456789+-.eE"u8);

    /// <summary>The buffer size, in bytes, that is large enough for any formatted integer or double.</summary>
    public const int MaxLength = 32;

    /// <summary>Formats a double as the shortest string that round-trips, or as <c>inf</c>, <c>-inf</c> or <c>nan</c>.</summary>
    public static string Format(double number) => number switch
    {
        double.PositiveInfinity => "inf",
        double.NegativeInfinity => "-inf",
        _ when double.IsNaN(number) => "nan",
        _ => number.ToString("R", CultureInfo.InvariantCulture),
    };

    /// <summary>
    /// Writes the same text as <see cref="Format(double)"/> and returns the number of bytes written. The target must be large enough.
    /// </summary>
    public static int Format(double number, Span<byte> target)
    {
        if (!double.IsFinite(number))
        {
            var name = double.IsNaN(number) ? "nan"u8 : number > 0 ? "inf"u8 : "-inf"u8;
            name.CopyTo(target);
            return name.Length;
        }

        _ = number.TryFormat(target, out var written, "R", CultureInfo.InvariantCulture);
        return written;
    }

    /// <summary>Writes an integer in decimal and returns the number of bytes written. The target must be large enough.</summary>
    public static int Format(long number, Span<byte> target)
    {
        _ = Utf8Formatter.TryFormat(number, target, out var written);
        return written;
    }

    /// <summary>Returns the number of bytes that <see cref="Format(long, Span{byte})"/> writes.</summary>
    public static int CountDigits(long number)
    {
        var count = number < 0 ? 2 : 1;
        while ((number /= 10) != 0)
        {
            count++;
        }

        return count;
    }

    /// <summary>
    /// Parses a length in a request as strictly as redis-server does, rejecting forms such as <c>+1</c>, <c>01</c> and <c>-0</c>.
    /// </summary>
    public static bool TryParseLength(ReadOnlySpan<byte> text, out long number)
    {
        number = 0;
        return text is [>= (byte)'1' and <= (byte)'9', ..] or [(byte)'-', >= (byte)'1' and <= (byte)'9', ..] or [(byte)'0']
            && TryParse(text, out number);
    }

    /// <summary>Parses the entire text as a signed 64-bit integer. A leading <c>+</c> is allowed.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out long number)
    {
        var isNegative = text is [(byte)'-', ..];
        var digits = isNegative || text is [(byte)'+', ..] ? text[1..] : text;
        number = 0;
        if (digits.Length is 0 or > 19)
        {
            return false;
        }

        ulong magnitude = 0;
        foreach (var digit in digits)
        {
            var units = (uint)(digit - '0');
            if (units > 9)
            {
                return false;
            }

            magnitude = (magnitude * 10) + units;
        }

        number = isNegative ? (long)(0 - magnitude) : (long)magnitude;
        return magnitude <= (isNegative ? (ulong)long.MaxValue + 1 : long.MaxValue);
    }

    /// <summary>Parses the entire text as a double, including <c>inf</c>, <c>-inf</c> and <c>nan</c>.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double number)
    {
        if (text.SequenceEqual("inf"u8) || text.SequenceEqual("+inf"u8))
        {
            number = double.PositiveInfinity;
            return true;
        }

        if (text.SequenceEqual("-inf"u8))
        {
            number = double.NegativeInfinity;
            return true;
        }

        if (text.SequenceEqual("nan"u8) || text.SequenceEqual("-nan"u8))
        {
            number = double.NaN;
            return true;
        }

        // Allow only digits, signs, a decimal point and an exponent. double.TryParse would also accept whitespace and "Infinity".
        number = 0;
        return !text.IsEmpty && !text.ContainsAnyExcept(DoubleCharacters)
            && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out number);
    }
}
