using System.Globalization;
using System.Numerics;
using System.Text;

namespace RaftNode.Store.Numbers;

/// <summary>
/// Emulates the x87 <c>long double</c> type, which has a 64-bit significand. <c>INCRBYFLOAT</c> and <c>HINCRBYFLOAT</c> use this type to
/// produce the same digits as Redis.
/// </summary>
/// <param name="Fraction">The signed significand, which has at most 64 bits.</param>
/// <param name="Exponent">The power of two by which the significand is multiplied.</param>
internal readonly record struct ExtendedFloat(BigInteger Fraction, int Exponent)
{
    private const int FractionBits = 64;

    /// <summary>The maximum number of digits to format after the decimal point.</summary>
    private const int MaxDecimalPlaces = 17;

    /// <summary>The exponent of the smallest power of two that overflows the format.</summary>
    private const int OverflowExponent = 16_384;

    /// <summary>The binary exponent of the smallest positive value. Anything up to half of that value underflows to zero.</summary>
    private const int MinExponent = -16_445;

    /// <summary>The maximum length of the text to parse, in bytes. Longer input doesn't occur in practice and is slow to parse.</summary>
    private const int MaxTextBytes = 5 * 1024;

    /// <summary>The limit to which a parsed decimal exponent is clamped. Beyond this limit, any nonzero value is out of range.</summary>
    private const int MaxDecimalExponent = 20_000;

    /// <summary>Gets the largest finite value.</summary>
    public static ExtendedFloat MaxValue { get; } = new(ulong.MaxValue, OverflowExponent - FractionBits);

    /// <summary>Gets the most negative finite value.</summary>
    public static ExtendedFloat MinValue { get; } = new(-(BigInteger)ulong.MaxValue, OverflowExponent - FractionBits);

    /// <summary>Gets a value indicating whether the number overflows the <c>long double</c> range.</summary>
    public bool IsInfinite => Exponent + (int)BigInteger.Abs(Fraction).GetBitLength() > OverflowExponent;

    private bool IsInRange => Fraction.IsZero || (!IsInfinite && !IsUnderflow);

    private bool IsUnderflow => HighestBit < MinExponent - 1 || (HighestBit == MinExponent - 1 && BigInteger.Abs(Fraction).IsPowerOfTwo);

    private int HighestBit => Exponent + (int)BigInteger.Abs(Fraction).GetBitLength() - 1;

    public static ExtendedFloat operator +(ExtendedFloat left, ExtendedFloat right)
    {
        var exponent = Math.Min(left.Exponent, right.Exponent);
        return Round(
            (left.Fraction << (left.Exponent - exponent)) + (right.Fraction << (right.Exponent - exponent)), BigInteger.One, exponent);
    }

    public static ExtendedFloat operator *(ExtendedFloat left, int right) => Round(left.Fraction * right, BigInteger.One, left.Exponent);

    /// <summary>Returns whether this number is greater than <paramref name="other"/>.</summary>
    public bool IsGreaterThan(ExtendedFloat other) => (this + (other * -1)).Fraction.Sign > 0;

    /// <summary>Returns the smallest integer that is greater than or equal to this number.</summary>
    public BigInteger Ceiling() => Exponent >= 0 ? Fraction << Exponent : -(-Fraction >> -Exponent);

    /// <summary>
    /// Tries to parse a decimal or hexadecimal number with an optional exponent. Accepts <c>inf</c>, but rejects surrounding white space
    /// and numbers that are out of range.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out ExtendedFloat number)
    {
        number = default;
        if (text.IsEmpty || text.Length > MaxTextBytes)
        {
            return false;
        }

        var isNegative = text[0] == (byte)'-';
        var unsigned = text[0] is (byte)'-' or (byte)'+' ? text[1..] : text;
        if (Ascii.EqualsIgnoreCase(unsigned, "inf"u8) || Ascii.EqualsIgnoreCase(unsigned, "infinity"u8))
        {
            number = new ExtendedFloat(isNegative ? BigInteger.MinusOne : BigInteger.One, OverflowExponent);
            return true;
        }

        if (unsigned is [(byte)'0', (byte)'x' or (byte)'X', ..])
        {
            var isRead = HexadecimalText.TrySplit(unsigned[2..], out var fraction, out var exponent);
            number = Round(isNegative ? -fraction : fraction, BigInteger.One, exponent);
            return isRead && number.IsInRange;
        }

        if (!TrySplit(unsigned, out var digits, out var power))
        {
            return false;
        }

        digits = isNegative ? -digits : digits;
        number = power >= 0
            ? Round(digits * BigInteger.Pow(10, power), BigInteger.One, 0)
            : Round(digits, BigInteger.Pow(10, -power), 0);
        return number.IsInRange;
    }

    /// <summary>Formats the number in fixed-point notation with up to 17 decimal places and no trailing zeros.</summary>
    public override string ToString()
    {
        var scaled = Fraction * BigInteger.Pow(10, MaxDecimalPlaces);
        var rounded = Exponent >= 0 ? scaled << Exponent : DivideRounded(scaled, BigInteger.One << -Exponent);
        var digits = BigInteger.Abs(rounded).ToString(CultureInfo.InvariantCulture).PadLeft(MaxDecimalPlaces + 1, '0');
        var text = $"{digits[..^MaxDecimalPlaces]}.{digits[^MaxDecimalPlaces..]}".TrimEnd('0').TrimEnd('.');
        return rounded.Sign < 0 ? "-" + text : text;
    }

    /// <summary>Splits a decimal number into its digits and a power of ten. For example, <c>12.5e-3</c> yields 125 and -4.</summary>
    private static bool TrySplit(ReadOnlySpan<byte> text, out BigInteger digits, out int power)
    {
        digits = BigInteger.Zero;
        power = 0;
        var end = text.IndexOfAny((byte)'e', (byte)'E');
        var mantissa = end < 0 ? text : text[..end];
        var point = mantissa.IndexOf((byte)'.');
        var whole = point < 0 ? mantissa : mantissa[..point];
        var fraction = point < 0 ? [] : mantissa[(point + 1)..];
        if (whole.Length + fraction.Length == 0
            || whole.IndexOfAnyExceptInRange((byte)'0', (byte)'9') >= 0
            || fraction.IndexOfAnyExceptInRange((byte)'0', (byte)'9') >= 0)
        {
            return false;
        }

        if (end >= 0 && !TryReadPower(text[(end + 1)..], out power))
        {
            return false;
        }

        digits = BigInteger.Parse(Encoding.ASCII.GetString([(byte)'0', .. whole, .. fraction]), CultureInfo.InvariantCulture);
        power -= fraction.Length;
        return true;
    }

    private static bool TryReadPower(ReadOnlySpan<byte> text, out int power)
    {
        power = 0;
        var digits = text is [(byte)'-' or (byte)'+', ..] ? text[1..] : text;
        if (digits.IsEmpty || digits.IndexOfAnyExceptInRange((byte)'0', (byte)'9') >= 0)
        {
            return false;
        }

        foreach (var digit in digits)
        {
            power = Math.Min(MaxDecimalExponent, (power * 10) + digit - '0');
        }

        power = text[0] == (byte)'-' ? -power : power;
        return true;
    }

    /// <summary>Rounds <c>numerator / denominator * 2^exponent</c> to the nearest representable value, with ties rounded to even.</summary>
    private static ExtendedFloat Round(BigInteger numerator, BigInteger denominator, int exponent)
    {
        if (numerator.IsZero)
        {
            return default;
        }

        // Choose the shift so that the quotient has 64 or 65 significant bits.
        var shift = FractionBits - (int)(BigInteger.Abs(numerator).GetBitLength() - denominator.GetBitLength());
        var quotient = shift >= 0
            ? DivideRounded(numerator << shift, denominator)
            : DivideRounded(numerator, denominator << -shift);
        if (BigInteger.Abs(quotient).GetBitLength() > FractionBits)
        {
            shift--;
            quotient = shift >= 0
                ? DivideRounded(numerator << shift, denominator)
                : DivideRounded(numerator, denominator << -shift);
        }

        return new ExtendedFloat(quotient, exponent - shift);
    }

    private static BigInteger DivideRounded(BigInteger numerator, BigInteger denominator)
    {
        var quotient = BigInteger.DivRem(BigInteger.Abs(numerator), denominator, out var rest);
        var twice = (rest << 1).CompareTo(denominator);
        if (twice > 0 || (twice == 0 && !quotient.IsEven))
        {
            quotient++;
        }

        return numerator.Sign < 0 ? -quotient : quotient;
    }
}
