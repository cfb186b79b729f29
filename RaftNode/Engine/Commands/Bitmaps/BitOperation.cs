using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Bitmaps;

/// <summary>The bitwise operations that BITOP supports. Shorter strings are zero-padded to the length of the longest string.</summary>
internal enum BitOperation
{
    /// <summary>Sets the bits that are set in all sources.</summary>
    And,

    /// <summary>Sets the bits that are set in any source.</summary>
    Or,

    /// <summary>Sets the bits that are set in an odd number of sources.</summary>
    Xor,

    /// <summary>Inverts the bits of a single source.</summary>
    Not,

    /// <summary>Sets the bits that are set in the first source and in no other source.</summary>
    Diff,

    /// <summary>Sets the bits that are clear in the first source and set in at least one other source.</summary>
    Diff1,

    /// <summary>Sets the bits that are set in the first source and in at least one other source.</summary>
    AndOr,

    /// <summary>Sets the bits that are set in exactly one source.</summary>
    One,
}

/// <summary>Executes a <see cref="BitOperation"/>.</summary>
internal static class BitCombination
{
    /// <summary>The number of bytes processed at a time. A chunk of this size fits in the CPU's L1 cache.</summary>
    private const int PartBytes = 4096;

    /// <summary>Applies a bitwise operation to the source strings.</summary>
    /// <param name="operation">The bitwise operation.</param>
    /// <param name="sources">The entries of the source strings. A missing entry is treated as an empty string.</param>
    /// <param name="target">The buffer for the result. Its length must equal the length of the longest source.</param>
    public static void Execute(this BitOperation operation, ReadOnlySpan<Entry> sources, Span<byte> target)
    {
        for (var start = 0; start < target.Length; start += PartBytes)
        {
            var part = target.Slice(start, Math.Min(PartBytes, target.Length - start));
            switch (operation)
            {
                case BitOperation.And:
                    Fold<AndBits>(sources, start, part);
                    break;
                case BitOperation.Or:
                    Fold<OrBits>(sources, start, part);
                    break;
                case BitOperation.Xor:
                    Fold<XorBits>(sources, start, part);
                    break;
                case BitOperation.Not:
                    part.Fill(byte.MaxValue);
                    Combine<AndNotBits>(part, sources[0], start);
                    break;
                case BitOperation.Diff:
                    Fold<AndNotBits>(sources, start, part);
                    break;
                case BitOperation.Diff1:
                    Fold<OrBits>(sources[1..], start, part);
                    Combine<AndNotBits>(part, sources[0], start);
                    break;
                case BitOperation.AndOr:
                    Fold<OrBits>(sources[1..], start, part);
                    Combine<AndBits>(part, sources[0], start);
                    break;
                case BitOperation.One:
                    FindOnes(sources, start, part);
                    break;
            }
        }
    }

    private static void Fold<TPair>(ReadOnlySpan<Entry> sources, int start, Span<byte> part)
        where TPair : IBitPair
    {
        Copy(sources[0], start, part);
        foreach (var source in sources[1..])
        {
            Combine<TPair>(part, source, start);
        }
    }

    private static void FindOnes(ReadOnlySpan<Entry> sources, int start, Span<byte> part)
    {
        Span<byte> several = stackalloc byte[part.Length];
        Span<byte> again = stackalloc byte[part.Length];
        several.Clear();
        part.Clear();
        foreach (var source in sources)
        {
            part.CopyTo(again);
            Combine<AndBits>(again, source, start);
            BitPairs.Combine<OrBits>(several, again);
            Combine<XorBits>(part, source, start);
        }

        BitPairs.Combine<AndNotBits>(part, several);
    }

    private static void Copy(Entry source, int start, Span<byte> part)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        var text = PartOf(source, start, part.Length, scratch);
        text.CopyTo(part);
        part[text.Length..].Clear();
    }

    private static void Combine<TPair>(Span<byte> part, Entry source, int start)
        where TPair : IBitPair
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        BitPairs.Combine<TPair>(part, PartOf(source, start, part.Length, scratch));
    }

    /// <summary>Returns a chunk of a source string. The chunk is shorter than requested if the string ends first.</summary>
    private static ReadOnlySpan<byte> PartOf(Entry source, int start, int length, Span<byte> scratch)
    {
        var text = source.IsNone ? [] : StringValues.TextOf(source, scratch);
        return text[Math.Min(start, text.Length)..Math.Min(start + length, text.Length)];
    }
}
