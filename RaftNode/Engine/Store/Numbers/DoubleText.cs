using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace RaftNode.Store.Numbers;

/// <summary>Parses and formats doubles, such as sorted set scores, in the same way as the C library.</summary>
internal static class DoubleText
{
    /// <summary>The buffer size needed for any formatted double, such as <c>-1.7976931348623157e+308</c>.</summary>
    public const int MaxBytes = 32;

    /// <summary>The number of significant digits needed to round-trip any double.</summary>
    private const int Digits = 17;

    /// <summary>The smallest magnitude at which a whole number is formatted with an exponent.</summary>
    private const double ExponentThreshold = 1e17;

    /// <summary>
    /// The smallest decimal exponent that is formatted in fixed-point notation. Numbers closer to zero use scientific notation.
    /// </summary>
    private const int MinFixedExponent = -4;

    /// <summary>The largest magnitude at which a whole-number score is stored in a listpack as an integer.</summary>
    private const double MaxInteger = 1L << 62;

    private static readonly SearchValues<byte> DecimalCharacters = SearchValues.Create("0123456789+-.eE"u8);
    private static readonly SearchValues<byte> NonZeroDigits = SearchValues.Create("123456789"u8);

    /// <summary>
    /// Tries to parse the entire text as a double. Accepts <c>inf</c>, but rejects <c>nan</c> and values that are out of range.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double number)
    {
        if (IntegerText.TryParse(text, out var integer))
        {
            number = integer;
            return true;
        }

        return TryRead(text, out number, out var isInRange) && isInRange;
    }

    /// <summary>Parses a score that was stored as text.</summary>
    /// <exception cref="InvalidDataException">The text is not a number.</exception>
    public static double Parse(ReadOnlySpan<byte> text) =>
        TryParse(text, out var number) ? number : throw new InvalidDataException("A sorted set score is not a valid number.");

    /// <summary>
    /// Tries to parse a bound of a score range. Leading white space is allowed, empty text is parsed as 0, and out-of-range values become
    /// infinity or 0.
    /// </summary>
    public static bool TryParseBound(ReadOnlySpan<byte> text, out double number)
    {
        number = 0;
        return text.IsEmpty || TryRead(text.TrimStart(" \t\n\v\f\r"u8), out number, out _);
    }

    /// <summary>
    /// Formats a double like the C format <c>%.17g</c> and returns the number of bytes written. The target must hold at least
    /// <see cref="MaxBytes"/> bytes.
    /// </summary>
    public static int Format(double number, Span<byte> target)
    {
        if (Math.Abs(number) < ExponentThreshold && IsWhole(number) && !(number == 0 && double.IsNegative(number)))
        {
            Utf8Formatter.TryFormat((long)number, target, out var length);
            return length;
        }

        return double.IsInfinity(number) ? Copy(number > 0 ? "inf"u8 : "-inf"u8, target) : FormatDigits(number, target);
    }

    /// <summary>
    /// Formats a double for storage in a listpack. Unlike <see cref="Format"/>, this method writes whole numbers up to 2^62 without an
    /// exponent and writes negative zero as 0.
    /// </summary>
    public static int FormatPacked(double number, Span<byte> target)
    {
        if (Math.Abs(number) <= MaxInteger && IsWhole(number))
        {
            Utf8Formatter.TryFormat((long)number, target, out var length);
            return length;
        }

        return Format(number, target);
    }

    private static bool IsWhole(double number) => Math.Truncate(number) == number;

    private static int FormatDigits(double number, Span<byte> target)
    {
        // Format the number as -d.ddddddddddddddddE+ddd, and then extract the digits and the exponent.
        Span<byte> scientific = stackalloc byte[MaxBytes];
        number.TryFormat(scientific, out var length, $"E{Digits - 1}", CultureInfo.InvariantCulture);
        var isNegative = scientific[0] == (byte)'-';
        var start = isNegative ? 1 : 0;
        var power = scientific[..length].IndexOf((byte)'E');
        var exponent = int.Parse(scientific[(power + 1)..length], CultureInfo.InvariantCulture);
        scientific[start + 1] = scientific[start];
        var digits = scientific[(start + 1)..power].TrimEnd((byte)'0');
        var written = isNegative ? Copy("-"u8, target) : 0;
        return written + (exponent is < MinFixedExponent or >= Digits
            ? FormatWithExponent(digits, exponent, target[written..])
            : FormatFixed(digits, exponent, target[written..]));
    }

    /// <summary>Formats digits in scientific notation, such as <c>1.5e-07</c>.</summary>
    private static int FormatWithExponent(ReadOnlySpan<byte> digits, int exponent, Span<byte> target)
    {
        var written = WriteWithPoint(digits, 1, target);
        target[written++] = (byte)'e';
        target[written++] = (byte)(exponent < 0 ? '-' : '+');
        Utf8Formatter.TryFormat(Math.Abs(exponent), target[written..], out var length, new StandardFormat('D', 2));
        return written + length;
    }

    /// <summary>Formats digits in fixed-point notation, such as <c>0.0015</c>, <c>15.5</c>, or <c>1500</c>.</summary>
    private static int FormatFixed(ReadOnlySpan<byte> digits, int exponent, Span<byte> target)
    {
        if (exponent >= 0)
        {
            return WriteWithPoint(digits, exponent + 1, target);
        }

        var written = Copy("0.000"u8[..(1 - exponent)], target);
        return written + Copy(digits, target[written..]);
    }

    /// <summary>
    /// Writes digits with a decimal point after the first <paramref name="whole"/> digits. If there is no fractional part, the digits are
    /// padded with zeros and the point is omitted.
    /// </summary>
    private static int WriteWithPoint(ReadOnlySpan<byte> digits, int whole, Span<byte> target)
    {
        if (digits.Length <= whole)
        {
            Copy(digits, target);
            target[digits.Length..whole].Fill((byte)'0');
            return whole;
        }

        Copy(digits[..whole], target);
        target[whole] = (byte)'.';
        Copy(digits[whole..], target[(whole + 1)..]);
        return digits.Length + 1;
    }

    private static int Copy(ReadOnlySpan<byte> text, Span<byte> target)
    {
        text.CopyTo(target);
        return text.Length;
    }

    private static bool TryRead(ReadOnlySpan<byte> text, out double number, out bool isInRange)
    {
        var isNegative = text is [(byte)'-', ..];
        var unsigned = isNegative || text is [(byte)'+', ..] ? text[1..] : text;
        var isRead = TryReadUnsigned(unsigned, out number, out isInRange);
        number = isNegative ? -number : number;
        return isRead;
    }

    private static bool TryReadUnsigned(ReadOnlySpan<byte> text, out double number, out bool isInRange)
    {
        if (Ascii.EqualsIgnoreCase(text, "inf"u8) || Ascii.EqualsIgnoreCase(text, "infinity"u8))
        {
            number = double.PositiveInfinity;
            isInRange = true;
            return true;
        }

        var isHexadecimal = text is [(byte)'0', (byte)'x' or (byte)'X', ..];
        var isRead = isHexadecimal ? HexadecimalText.TryParse(text[2..], out number) : TryReadDecimal(text, out number);
        isInRange = double.IsFinite(number) && (number != 0 || isHexadecimal || !HasNonZeroDigit(text));
        return isRead;
    }

    private static bool TryReadDecimal(ReadOnlySpan<byte> text, out double number)
    {
        // Check the characters first, because double.TryParse also accepts the .NET symbols for infinity.
        number = 0;
        return !text.ContainsAnyExcept(DecimalCharacters)
            && double.TryParse(text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out number);
    }

    private static bool HasNonZeroDigit(ReadOnlySpan<byte> text)
    {
        var end = text.IndexOfAny((byte)'e', (byte)'E');
        return (end < 0 ? text : text[..end]).ContainsAny(NonZeroDigits);
    }
}
