using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Operations of BITOP on several strings. Those that are shorter than the longest one go on with zeros.</summary>
internal enum BitOperation
{
    /// <summary>The bits that all have.</summary>
    And,

    /// <summary>The bits that any has.</summary>
    Or,

    /// <summary>The bits that an odd number of them has.</summary>
    Xor,

    /// <summary>The bits that the only one has not.</summary>
    Not,

    /// <summary>The bits that the first one has and no other.</summary>
    Diff,

    /// <summary>The bits that others have and not the first one.</summary>
    Diff1,

    /// <summary>The bits that the first one has and any other too.</summary>
    AndOr,

    /// <summary>The bits that just one of them has.</summary>
    One,
}

/// <summary>Executes a <see cref="BitOperation"/>.</summary>
internal static class BitCombination
{
    /// <summary>
    /// The part of each string that is combined before the next part, in bytes: so small that it stays in the processor's first cache.
    /// </summary>
    private const int PartBytes = 4096;

    /// <summary>Combines strings.</summary>
    /// <param name="operation">The bitwise operation.</param>
    /// <param name="sources">The entries of the source strings; an entry that is none counts as an empty string.</param>
    /// <param name="target">Room for the result, which is as long as the longest string.</param>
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

    /// <summary>The part of a string that belongs to a part of the result: less where it ends before.</summary>
    private static ReadOnlySpan<byte> PartOf(Entry source, int start, int length, Span<byte> scratch)
    {
        var text = source.IsNone ? [] : StringValues.TextOf(source, scratch);
        return text[Math.Min(start, text.Length)..Math.Min(start + length, text.Length)];
    }
}
