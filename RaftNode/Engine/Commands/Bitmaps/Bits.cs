using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Counts and finds bits in a string, whose first bit is the highest one of its first byte.</summary>
internal static class Bits
{
    private const int BitsInByte = 8;

    /// <summary>The sum of a byte of each of so many vectors is below 256, as none has more than eight bits.</summary>
    private const int VectorsInSum = byte.MaxValue / BitsInByte;

    /// <summary>Counts the bits of a range that are set.</summary>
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

    /// <summary>The first bit of a range that is set, or is not; -1 where there is none.</summary>
    public static long IndexOf(ReadOnlySpan<byte> text, bool isSet, BitRange range)
    {
        if (range.IsEmpty)
        {
            return -1;
        }

        // A byte without any such bit, and the first one as if the bits before the range were others.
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

    /// <summary>The bits of a byte from a given bit on. The bit is given by its position in the string.</summary>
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

    /// <summary>Counts the bits of each byte that are set: of two neighbours first, then of four, then of eight.</summary>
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
