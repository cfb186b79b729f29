namespace RaftNode.Store.Numbers;

/// <summary>Parses integers in the canonical decimal format that Redis uses.</summary>
internal static class IntegerText
{
    /// <summary>The length in bytes of the longest 64-bit integer, <c>-9223372036854775808</c>.</summary>
    public const int MaxBytes = 20;

    /// <summary>Tries to parse a 64-bit integer in canonical form. A plus sign, leading zeros, and white space are rejected.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out long number)
    {
        number = 0;
        if (text.IsEmpty || text.Length > MaxBytes)
        {
            return false;
        }

        var isNegative = text[0] == (byte)'-';
        var digits = isNegative ? text[1..] : text;
        if (digits is not [>= (byte)'1' and <= (byte)'9', ..])
        {
            return !isNegative && digits is [(byte)'0'];
        }

        ulong value = 0;
        foreach (var digit in digits)
        {
            var addend = (uint)(digit - (byte)'0');
            if (addend > 9 || value > (ulong.MaxValue - addend) / 10)
            {
                return false;
            }

            value = (value * 10) + addend;
        }

        if (value > (isNegative ? (ulong)long.MaxValue + 1 : long.MaxValue))
        {
            return false;
        }

        number = isNegative ? unchecked(-(long)value) : (long)value;
        return true;
    }
}
