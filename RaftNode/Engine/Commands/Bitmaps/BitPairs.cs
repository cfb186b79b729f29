using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftNode.Commands.Bitmaps;

/// <summary>A binary bitwise operator with vectorized and scalar implementations.</summary>
internal interface IBitPair
{
    static abstract Vector<byte> Of(Vector<byte> one, Vector<byte> other);

    static abstract int Of(int one, int other);
}

/// <summary>Combines two strings bit by bit.</summary>
internal static class BitPairs
{
    /// <summary>
    /// Applies the operator to two strings and stores the result in the first. If the second string is shorter, it is treated as
    /// zero-padded.
    /// </summary>
    public static void Combine<TPair>(Span<byte> target, ReadOnlySpan<byte> other)
        where TPair : IBitPair
    {
        var vectors = MemoryMarshal.Cast<byte, Vector<byte>>(target[..other.Length]);
        var others = MemoryMarshal.Cast<byte, Vector<byte>>(other);
        for (var i = 0; i < vectors.Length; i++)
        {
            vectors[i] = TPair.Of(vectors[i], others[i]);
        }

        for (var i = vectors.Length * Vector<byte>.Count; i < other.Length; i++)
        {
            target[i] = (byte)TPair.Of(target[i], other[i]);
        }

        // The zero padding leaves the remaining bytes unchanged for every operator except AND, which clears them.
        if (TPair.Of(1, 0) == 0)
        {
            target[other.Length..].Clear();
        }
    }
}

/// <summary>Bitwise AND.</summary>
internal readonly struct AndBits : IBitPair
{
    public static Vector<byte> Of(Vector<byte> one, Vector<byte> other) => one & other;

    public static int Of(int one, int other) => one & other;
}

/// <summary>Bitwise OR.</summary>
internal readonly struct OrBits : IBitPair
{
    public static Vector<byte> Of(Vector<byte> one, Vector<byte> other) => one | other;

    public static int Of(int one, int other) => one | other;
}

/// <summary>Bitwise XOR.</summary>
internal readonly struct XorBits : IBitPair
{
    public static Vector<byte> Of(Vector<byte> one, Vector<byte> other) => one ^ other;

    public static int Of(int one, int other) => one ^ other;
}

/// <summary>Bitwise AND NOT, which clears the bits of the first operand that are set in the second.</summary>
internal readonly struct AndNotBits : IBitPair
{
    public static Vector<byte> Of(Vector<byte> one, Vector<byte> other) => Vector.AndNot(one, other);

    public static int Of(int one, int other) => one & ~other;
}
