using System.IO.Hashing;
using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Strings;

/// <summary>Comparisons of a string before it is replaced or removed.</summary>
internal enum ValueComparison
{
    None,

    /// <summary><c>IFEQ</c></summary>
    Equal,

    /// <summary><c>IFNE</c></summary>
    NotEqual,

    /// <summary><c>IFDEQ</c></summary>
    DigestEqual,

    /// <summary><c>IFDNE</c></summary>
    DigestNotEqual,
}

/// <summary>A comparison with a value, or with the digest of one. https://redis.io/docs/latest/commands/delex/</summary>
/// <param name="Comparison">The comparison that has to hold.</param>
/// <param name="Index">The argument that is its word; the value follows.</param>
internal readonly record struct ValueCondition(ValueComparison Comparison, int Index)
{
    /// <summary>A digest has 64 bits, four in a digit.</summary>
    public const int DigestDigits = 16;

    /// <summary>Whether there is a condition.</summary>
    public bool IsThere => Comparison != ValueComparison.None;

    /// <summary>The comparison that an argument is the word for.</summary>
    public static ValueComparison ComparisonOf(CommandContext context, int index) =>
        context.Is(index, "IFEQ"u8) ? ValueComparison.Equal
        : context.Is(index, "IFNE"u8) ? ValueComparison.NotEqual
        : context.Is(index, "IFDEQ"u8) ? ValueComparison.DigestEqual
        : context.Is(index, "IFDNE"u8) ? ValueComparison.DigestNotEqual
        : ValueComparison.None;

    /// <summary>Writes the digest of a string, XXH3, into <see cref="DigestDigits"/>. https://xxhash.com</summary>
    public static void WriteDigest(Entry entry, Span<byte> target)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        XxHash3.HashToUInt64(StringValues.TextOf(entry, scratch)).TryFormat(target, out _, "x16");
    }

    /// <summary>Looks whether it is met by an entry that is a string or none, or answers the error.</summary>
    public bool TryEvaluate(CommandContext context, Entry entry, out bool isMet)
    {
        isMet = !IsThere || (entry.IsNone && Comparison is ValueComparison.NotEqual or ValueComparison.DigestNotEqual);
        if (!IsThere || entry.IsNone)
        {
            return true;
        }

        var value = context[Index + 1];
        if (Comparison is ValueComparison.Equal or ValueComparison.NotEqual)
        {
            Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
            isMet = StringValues.TextOf(entry, scratch).SequenceEqual(value) == (Comparison == ValueComparison.Equal);
            return true;
        }

        if (value.Length != DigestDigits)
        {
            context.Fail("ERR must be exactly 16 hexadecimal characters"u8);
            return false;
        }

        Span<byte> digest = stackalloc byte[DigestDigits];
        WriteDigest(entry, digest);
        isMet = System.Text.Ascii.EqualsIgnoreCase(digest, value) == (Comparison == ValueComparison.DigestEqual);
        return true;
    }
}
