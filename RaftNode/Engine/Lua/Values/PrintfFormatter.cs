using System.Globalization;

namespace RaftNode.Lua.Values;

/// <summary>
/// Formats numbers like the C <c>printf</c> conversions <c>%e</c>, <c>%f</c>, and <c>%g</c>. Field width and sign flags aren't handled
/// here.
/// </summary>
internal static class PrintfFormatter
{
    /// <summary>The smallest decimal exponent that <c>%g</c> formats in fixed-point notation.</summary>
    private const int MinFixedExponent = -4;

    /// <summary>The number of extra digits to generate in order to decide how to round.</summary>
    private const int GuardDigits = 25;

    /// <summary>Formats a number like <c>%g</c>, using fixed-point or scientific notation depending on its magnitude.</summary>
    /// <param name="number">The number to format.</param>
    /// <param name="precision">The number of significant digits.</param>
    /// <param name="keepsZeros">Whether to keep trailing zeros, as <c>%#g</c> does.</param>
    public static string General(double number, int precision, bool keepsZeros)
    {
        if (!double.IsFinite(number))
        {
            return FormatNonFinite(number);
        }

        precision = Math.Max(1, precision);
        var (digits, exponent) = GetDigits(number, precision);
        var shown = keepsZeros ? digits : digits.TrimEnd('0');
        var text = exponent < MinFixedExponent || exponent >= precision
            ? WithExponent(shown.Length == 0 ? "0" : shown, exponent)
            : Plain(shown, exponent);
        return Sign(number) + text;
    }

    /// <summary>Formats a number in scientific notation, like <c>%e</c>.</summary>
    public static string Scientific(double number, int precision)
    {
        if (!double.IsFinite(number))
        {
            return FormatNonFinite(number);
        }

        var (digits, exponent) = GetDigits(number, precision + 1);
        return Sign(number) + WithExponent(digits, exponent);
    }

    /// <summary>Formats a number in fixed-point notation, like <c>%f</c>.</summary>
    public static string Fixed(double number, int precision)
    {
        if (!double.IsFinite(number))
        {
            return FormatNonFinite(number);
        }

        var magnitude = number == 0 ? 0 : GetDigits(number, 1 + GuardDigits).Exponent;
        var count = magnitude + 1 + precision;
        if (count < 0)
        {
            return Sign(number) + (precision == 0 ? "0" : "0." + new string('0', precision));
        }

        var (digits, exponent) = GetDigits(number, count);

        // Rounding can add an integer digit, as when 9.9 becomes 10.
        digits = digits.PadRight(Math.Max(0, exponent + 1), '0');
        var whole = exponent >= 0 ? digits[..(exponent + 1)] : "0";
        var fraction = exponent >= 0 ? digits[(exponent + 1)..] : new string('0', Math.Min(precision, -exponent - 1)) + digits;
        return Sign(number) + (precision == 0 ? whole : $"{whole}.{fraction.PadRight(precision, '0')[..precision]}");
    }

    private static string Sign(double number) => double.IsNegative(number) ? "-" : "";

    private static string FormatNonFinite(double number) =>
        double.IsNaN(number) ? (double.IsNegative(number) ? "-nan" : "nan") : number > 0 ? "inf" : "-inf";

    /// <summary>
    /// Returns the leading significant digits and the decimal exponent of a number. Ties are rounded to even, as in the C library.
    /// </summary>
    private static (string Digits, int Exponent) GetDigits(double number, int count)
    {
        if (number == 0)
        {
            return (new string('0', count), 0);
        }

        var text = Math.Abs(number).ToString($"E{count + GuardDigits}", CultureInfo.InvariantCulture);
        var power = text.IndexOf('E', StringComparison.Ordinal);
        var exponent = int.Parse(text.AsSpan(power + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        var all = text[0] + text[2..power];
        var digits = all[..count].ToCharArray();
        var rest = all.AsSpan(count);
        var isHalf = rest[0] == '5' && !rest[1..].ContainsAnyExcept('0');
        var isOdd = count > 0 && (digits[^1] & 1) == 1;
        if (isHalf ? !isOdd : rest[0] < '5')
        {
            return (new string(digits), exponent);
        }

        for (var i = count - 1; i >= 0; i--)
        {
            if (digits[i] < '9')
            {
                digits[i]++;
                return (new string(digits), exponent);
            }

            digits[i] = '0';
        }

        // Rounding carried into a new leading digit, so increment the exponent and drop the last digit.
        return (count == 0 ? "1" : "1" + new string(digits)[..^1], exponent + 1);
    }

    private static string WithExponent(string digits, int exponent) =>
        $"{digits[0]}{(digits.Length > 1 ? "." : "")}{digits[1..]}e{(exponent < 0 ? '-' : '+')}{Math.Abs(exponent):D2}";

    private static string Plain(string digits, int exponent)
    {
        if (exponent < 0)
        {
            return "0." + new string('0', -exponent - 1) + digits;
        }

        var padded = digits.PadRight(exponent + 1, '0');
        return padded.Length == exponent + 1 ? padded : $"{padded[..(exponent + 1)]}.{padded[(exponent + 1)..]}";
    }
}
