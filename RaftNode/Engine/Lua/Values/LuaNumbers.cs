using System.Buffers;
using System.Globalization;
using System.Text;
using RaftNode.Store.Numbers;

namespace RaftNode.Lua.Values;

/// <summary>Converts between Lua numbers and strings in the same way as the C library.</summary>
internal static class LuaNumbers
{
    /// <summary>The number of significant digits that <c>tostring</c> produces.</summary>
    private const int SignificantDigits = 14;

    private const int MaxNumberBase = 36;

    /// <summary>The smallest magnitude at which a whole number is formatted with an exponent.</summary>
    private const double ExponentThreshold = 1e14;

    /// <summary>
    /// A NaN value whose sign bit is clear. The .NET <see cref="double.NaN"/> has its sign bit set and would be formatted as <c>-nan</c>.
    /// </summary>
    private static readonly double PositiveNaN = Math.CopySign(double.NaN, 1);

    private static readonly SearchValues<byte> DecimalCharacters = SearchValues.Create("0123456789+-.eE"u8);

    private static ReadOnlySpan<byte> Whitespace => " \t\n\v\f\r"u8;

    /// <summary>Formats a number like the Lua <c>tostring</c> function, which uses the C format <c>%.14g</c>.</summary>
    public static LuaString ToText(double number)
    {
        if (Math.Abs(number) < ExponentThreshold && Math.Truncate(number) == number && !(number == 0 && double.IsNegative(number)))
        {
            Span<byte> digits = stackalloc byte[SignificantDigits + 2];
            ((long)number).TryFormat(digits, out var length, default, CultureInfo.InvariantCulture);
            return LuaString.Of(digits[..length]);
        }

        return new LuaString(Encoding.ASCII.GetBytes(PrintfFormatter.General(number, SignificantDigits, keepsZeros: false)));
    }

    /// <summary>
    /// Tries to parse a string as a number, as Lua arithmetic and <c>tonumber</c> do. Surrounding white space is allowed.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double number)
    {
        var end = text.IndexOf((byte)0);
        var trimmed = (end < 0 ? text : text[..end]).Trim(Whitespace);
        var isNegative = trimmed is [(byte)'-', ..];
        var isRead = TryParseUnsigned(isNegative || trimmed is [(byte)'+', ..] ? trimmed[1..] : trimmed, out number);
        number = isNegative ? -number : number;
        return isRead;
    }

    /// <summary>Tries to parse a string as an integer in the given base.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, int numberBase, out double number)
    {
        number = 0;
        var end = text.IndexOf((byte)0);
        var trimmed = (end < 0 ? text : text[..end]).Trim(Whitespace);
        var isNegative = trimmed is [(byte)'-', ..];
        trimmed = isNegative || trimmed is [(byte)'+', ..] ? trimmed[1..] : trimmed;
        if (numberBase == 16 && trimmed is [(byte)'0', (byte)'x' or (byte)'X', _, ..])
        {
            trimmed = trimmed[2..];
        }

        if (trimmed.IsEmpty)
        {
            return false;
        }

        var value = UInt128.Zero;
        foreach (var character in trimmed)
        {
            var digit = GetDigitValue(character);
            if (digit >= numberBase)
            {
                return false;
            }

            // Saturate at the largest unsigned 64-bit value, as strtoul does.
            value = UInt128.Min((value * (uint)numberBase) + (uint)digit, ulong.MaxValue);
        }

        number = isNegative && value < ulong.MaxValue ? 0UL - (ulong)value : (ulong)value;
        return true;
    }

    private static int GetDigitValue(byte character) => character switch
    {
        >= (byte)'0' and <= (byte)'9' => character - '0',
        >= (byte)'a' and <= (byte)'z' => character - 'a' + 10,
        >= (byte)'A' and <= (byte)'Z' => character - 'A' + 10,
        _ => MaxNumberBase,
    };

    private static bool TryParseUnsigned(ReadOnlySpan<byte> text, out double number)
    {
        number = 0;
        if (text is [(byte)'0', (byte)'x' or (byte)'X', ..])
        {
            return HexadecimalText.TryParse(text[2..], out number);
        }

        if (!text.ContainsAnyExcept(DecimalCharacters))
        {
            return text is [not ((byte)'+' or (byte)'-'), ..]
                && double.TryParse(
                    text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out number);
        }

        number = Ascii.EqualsIgnoreCase(text, "nan"u8) ? PositiveNaN : double.PositiveInfinity;
        return double.IsNaN(number) || Ascii.EqualsIgnoreCase(text, "inf"u8) || Ascii.EqualsIgnoreCase(text, "infinity"u8);
    }
}
