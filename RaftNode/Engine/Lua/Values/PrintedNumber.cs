using System.Globalization;

namespace RaftNode.Lua.Values;

/// <summary>Numbers as <c>printf</c> of C writes them: <c>%e</c>, <c>%f</c> and <c>%g</c>, without width and signs.</summary>
internal static class PrintedNumber
{
    /// <summary>Numbers closer to zero than this power of ten have an exponent with <c>%g</c>.</summary>
    private const int LeastPlainExponent = -4;

    /// <summary>Extra digits beyond the requested ones, enough to decide the rounding.</summary>
    private const int CertainDigits = 25;

    /// <summary><c>%g</c>: plain or with an exponent, whichever suits.</summary>
    /// <param name="number">The number.</param>
    /// <param name="precision">The digits to show.</param>
    /// <param name="keepsZeros">Whether zeros at the end stay, as with <c>%#g</c>.</param>
    public static string General(double number, int precision, bool keepsZeros)
    {
        if (!double.IsFinite(number))
        {
            return NameOf(number);
        }

        precision = Math.Max(1, precision);
        var (digits, exponent) = DigitsOf(number, precision);
        var shown = keepsZeros ? digits : digits.TrimEnd('0');
        var text = exponent < LeastPlainExponent || exponent >= precision
            ? WithExponent(shown.Length == 0 ? "0" : shown, exponent)
            : Plain(shown, exponent);
        return Sign(number) + text;
    }

    /// <summary><c>%e</c></summary>
    public static string Scientific(double number, int precision)
    {
        if (!double.IsFinite(number))
        {
            return NameOf(number);
        }

        var (digits, exponent) = DigitsOf(number, precision + 1);
        return Sign(number) + WithExponent(digits, exponent);
    }

    /// <summary><c>%f</c></summary>
    public static string Fixed(double number, int precision)
    {
        if (!double.IsFinite(number))
        {
            return NameOf(number);
        }

        var magnitude = number == 0 ? 0 : DigitsOf(number, 1 + CertainDigits).Exponent;
        var count = magnitude + 1 + precision;
        if (count < 0)
        {
            return Sign(number) + (precision == 0 ? "0" : "0." + new string('0', precision));
        }

        var (digits, exponent) = DigitsOf(number, count);
        var whole = exponent >= 0 ? digits[..(exponent + 1)] : "0";
        var fraction = exponent >= 0 ? digits[(exponent + 1)..] : new string('0', Math.Min(precision, -exponent - 1)) + digits;
        return Sign(number) + (precision == 0 ? whole : $"{whole}.{fraction.PadRight(precision, '0')[..precision]}");
    }

    private static string Sign(double number) => double.IsNegative(number) ? "-" : "";

    private static string NameOf(double number) =>
        double.IsNaN(number) ? (double.IsNegative(number) ? "-nan" : "nan") : number > 0 ? "inf" : "-inf";

    /// <summary>The first digits of a number, rounded as the C library rounds: a half goes to the even digit.</summary>
    private static (string Digits, int Exponent) DigitsOf(double number, int count)
    {
        if (number == 0)
        {
            return (new string('0', count), 0);
        }

        var text = Math.Abs(number).ToString($"E{count + CertainDigits}", CultureInfo.InvariantCulture);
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

        // One more digit before the point: of those that were asked for the last one goes, but for %f, which counts from the point.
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
