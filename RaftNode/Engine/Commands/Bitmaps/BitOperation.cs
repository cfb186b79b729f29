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
    private const int ChunkBytes = 4096;

    /// <summary>Applies a bitwise operation to the source strings.</summary>
    /// <param name="operation">The bitwise operation.</param>
    /// <param name="sources">The entries of the source strings. A missing entry is treated as an empty string.</param>
    /// <param name="target">The buffer for the result. Its length must equal the length of the longest source.</param>
    public static void Execute(this BitOperation operation, ReadOnlySpan<Entry> sources, Span<byte> target)
    {
        for (var start = 0; start < target.Length; start += ChunkBytes)
        {
            var chunk = target.Slice(start, Math.Min(ChunkBytes, target.Length - start));
            switch (operation)
            {
                case BitOperation.And:
                    Fold<AndBits>(sources, start, chunk);
                    break;
                case BitOperation.Or:
                    Fold<OrBits>(sources, start, chunk);
                    break;
                case BitOperation.Xor:
                    Fold<XorBits>(sources, start, chunk);
                    break;
                case BitOperation.Not:
                    chunk.Fill(byte.MaxValue);
                    Combine<AndNotBits>(chunk, sources[0], start);
                    break;
                case BitOperation.Diff:
                    Fold<AndNotBits>(sources, start, chunk);
                    break;
                case BitOperation.Diff1:
                    Fold<OrBits>(sources[1..], start, chunk);
                    Combine<AndNotBits>(chunk, sources[0], start);
                    break;
                case BitOperation.AndOr:
                    Fold<OrBits>(sources[1..], start, chunk);
                    Combine<AndBits>(chunk, sources[0], start);
                    break;
                case BitOperation.One:
                    FindOnes(sources, start, chunk);
                    break;
            }
        }
    }

    private static void Fold<TPair>(ReadOnlySpan<Entry> sources, int start, Span<byte> chunk)
        where TPair : IBitOperator
    {
        Copy(sources[0], start, chunk);
        foreach (var source in sources[1..])
        {
            Combine<TPair>(chunk, source, start);
        }
    }

    private static void FindOnes(ReadOnlySpan<Entry> sources, int start, Span<byte> chunk)
    {
        Span<byte> several = stackalloc byte[chunk.Length];
        Span<byte> again = stackalloc byte[chunk.Length];
        several.Clear();
        chunk.Clear();
        foreach (var source in sources)
        {
            chunk.CopyTo(again);
            Combine<AndBits>(again, source, start);
            BitOperators.Combine<OrBits>(several, again);
            Combine<XorBits>(chunk, source, start);
        }

        BitOperators.Combine<AndNotBits>(chunk, several);
    }

    private static void Copy(Entry source, int start, Span<byte> chunk)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        var text = GetChunk(source, start, chunk.Length, scratch);
        text.CopyTo(chunk);
        chunk[text.Length..].Clear();
    }

    private static void Combine<TPair>(Span<byte> chunk, Entry source, int start)
        where TPair : IBitOperator
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        BitOperators.Combine<TPair>(chunk, GetChunk(source, start, chunk.Length, scratch));
    }

    /// <summary>Returns a chunk of a source string. The chunk is shorter than requested if the string ends first.</summary>
    private static ReadOnlySpan<byte> GetChunk(Entry source, int start, int length, Span<byte> scratch)
    {
        var text = source.IsNone ? [] : StringValues.GetText(source, scratch);
        return text[Math.Min(start, text.Length)..Math.Min(start + length, text.Length)];
    }
}
