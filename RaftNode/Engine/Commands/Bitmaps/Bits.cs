using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Counts and searches for bits in a string. Bit 0 is the most significant bit of the first byte.</summary>
internal static class Bits
{
    private const int BitsInByte = 8;

    /// <summary>
    /// The maximum number of vectors whose per-byte bit counts can be summed without overflowing a byte. Each vector adds at most 8 per
    /// byte.
    /// </summary>
    private const int VectorsInSum = byte.MaxValue / BitsInByte;

    /// <summary>Counts the set bits in a range.</summary>
    public static long Count(ReadOnlySpan<byte> text, BitRange range)
    {
        if (range.IsEmpty)
        {
            return 0;
        }

        var (first, last) = ((int)(range.First / BitsInByte), (int)(range.Last / BitsInByte));
        var before = text[first] & ~FromBit(range.First);
        var after = text[last] & (FromBit(range.Last) >> 1);
        return Count(text[first..(last + 1)]) - BitOperations.PopCount((uint)before) - BitOperations.PopCount((uint)after);
    }

    /// <summary>Returns the offset of the first bit in the range that has the given value, or -1 if there is none.</summary>
    public static long IndexOf(ReadOnlySpan<byte> text, bool isSet, BitRange range)
    {
        if (range.IsEmpty)
        {
            return -1;
        }

        // Skip the bytes that contain no matching bit. Mask the first byte so that bits before the start of the range can't match.
        var other = isSet ? byte.MinValue : byte.MaxValue;
        var (at, end) = ((int)(range.First / BitsInByte), (int)(range.Last / BitsInByte) + 1);
        var head = isSet ? text[at] & FromBit(range.First) : text[at] | (byte)~FromBit(range.First);
        if (head == other)
        {
            var skipped = text[(at + 1)..end].IndexOfAnyExcept(other);
            if (skipped < 0)
            {
                return -1;
            }

            at += 1 + skipped;
            head = text[at];
        }

        var found = ((long)at * BitsInByte) + byte.LeadingZeroCount((byte)(isSet ? head : ~head));
        return found <= range.Last ? found : -1;
    }

    /// <summary>Returns a byte mask that selects the bit at the given string offset and all following bits in the same byte.</summary>
    private static byte FromBit(long position) => (byte)(byte.MaxValue >> (int)(position % BitsInByte));

    private static long Count(ReadOnlySpan<byte> text)
    {
        var vectors = MemoryMarshal.Cast<byte, Vector256<ulong>>(text);
        var count = 0L;
        for (var at = 0; at < vectors.Length; at += VectorsInSum)
        {
            var sums = Vector256<byte>.Zero;
            foreach (var vector in vectors[at..Math.Min(at + VectorsInSum, vectors.Length)])
            {
                sums += CountInBytes(vector);
            }

            var (lower, upper) = Vector256.Widen(sums);
            count += Vector256.Sum(lower + upper);
        }

        foreach (var value in text[(vectors.Length * Vector256<byte>.Count)..])
        {
            count += BitOperations.PopCount(value);
        }

        return count;
    }

    /// <summary>Computes the population count of each byte by summing groups of two, four, and then eight bits.</summary>
    private static Vector256<byte> CountInBytes(Vector256<ulong> bits)
    {
        var pairs = Vector256.Create(0x5555555555555555UL);
        var fours = Vector256.Create(0x3333333333333333UL);
        var eights = Vector256.Create(0x0f0f0f0f0f0f0f0fUL);
        bits -= (bits >> 1) & pairs;
        bits = (bits & fours) + ((bits >> 2) & fours);
        return ((bits + (bits >> 4)) & eights).AsByte();
    }
}
