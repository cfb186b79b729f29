using System.IO.Hashing;
using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Strings;

/// <summary>The comparisons that a conditional SET or DELEX can apply to the current value.</summary>
internal enum ValueComparison
{
    None,

    /// <summary>The current value must equal the given value (IFEQ).</summary>
    Equal,

    /// <summary>The current value must differ from the given value (IFNE).</summary>
    NotEqual,

    /// <summary>The digest of the current value must equal the given digest (IFDEQ).</summary>
    DigestEqual,

    /// <summary>The digest of the current value must differ from the given digest (IFDNE).</summary>
    DigestNotEqual,
}

/// <summary>
/// A condition that compares a string value, or its digest, with a request argument. See https://redis.io/docs/latest/commands/delex/
/// </summary>
/// <param name="Comparison">The comparison to apply.</param>
/// <param name="Index">The index of the argument that precedes the value to compare with.</param>
internal readonly record struct ValueCondition(ValueComparison Comparison, int Index)
{
    /// <summary>The number of hexadecimal digits in a 64-bit digest.</summary>
    public const int DigestDigits = 16;

    /// <summary>Whether a condition was specified.</summary>
    public bool IsSpecified => Comparison != ValueComparison.None;

    /// <summary>
    /// Parses an IFEQ, IFNE, IFDEQ, or IFDNE argument. Returns <see cref="ValueComparison.None"/> for any other argument.
    /// </summary>
    public static ValueComparison ParseComparison(CommandContext context, int index) =>
        context.Is(index, "IFEQ"u8) ? ValueComparison.Equal
        : context.Is(index, "IFNE"u8) ? ValueComparison.NotEqual
        : context.Is(index, "IFDEQ"u8) ? ValueComparison.DigestEqual
        : context.Is(index, "IFDNE"u8) ? ValueComparison.DigestNotEqual
        : ValueComparison.None;

    /// <summary>Writes the XXH3 digest of a string value as <see cref="DigestDigits"/> hexadecimal digits. See https://xxhash.com</summary>
    public static void WriteDigest(Entry entry, Span<byte> target)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        XxHash3.HashToUInt64(StringValues.GetText(entry, scratch)).TryFormat(target, out _, "x16");
    }

    /// <summary>
    /// Evaluates the condition against a string entry or a missing key. Replies with an error if the digest argument has the wrong length.
    /// </summary>
    public bool TryEvaluate(CommandContext context, Entry entry, out bool isMet)
    {
        isMet = !IsSpecified || (entry.IsNone && Comparison is ValueComparison.NotEqual or ValueComparison.DigestNotEqual);
        if (!IsSpecified || entry.IsNone)
        {
            return true;
        }

        var value = context[Index + 1];
        if (Comparison is ValueComparison.Equal or ValueComparison.NotEqual)
        {
            Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
            isMet = StringValues.GetText(entry, scratch).SequenceEqual(value) == (Comparison == ValueComparison.Equal);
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
