using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftNode.Commands.Bitmaps;

/// <summary>A binary bitwise operator with vectorized and scalar implementations.</summary>
internal interface IBitOperator
{
    static abstract Vector<byte> Apply(Vector<byte> left, Vector<byte> other);

    static abstract int Apply(int left, int other);
}

/// <summary>Combines two strings bit by bit.</summary>
internal static class BitOperators
{
    /// <summary>
    /// Applies the operator to two strings and stores the result in the first. If the second string is shorter, it is treated as
    /// zero-padded.
    /// </summary>
    public static void Combine<TOperator>(Span<byte> target, ReadOnlySpan<byte> other)
        where TOperator : IBitOperator
    {
        var vectors = MemoryMarshal.Cast<byte, Vector<byte>>(target[..other.Length]);
        var others = MemoryMarshal.Cast<byte, Vector<byte>>(other);
        for (var i = 0; i < vectors.Length; i++)
        {
            vectors[i] = TOperator.Apply(vectors[i], others[i]);
        }

        for (var i = vectors.Length * Vector<byte>.Count; i < other.Length; i++)
        {
            target[i] = (byte)TOperator.Apply(target[i], other[i]);
        }

        // The zero padding leaves the remaining bytes unchanged for every operator except AND, which clears them.
        if (TOperator.Apply(1, 0) == 0)
        {
            target[other.Length..].Clear();
        }
    }
}

/// <summary>Bitwise AND.</summary>
internal readonly struct AndBits : IBitOperator
{
    public static Vector<byte> Apply(Vector<byte> left, Vector<byte> other) => left & other;

    public static int Apply(int left, int other) => left & other;
}

/// <summary>Bitwise OR.</summary>
internal readonly struct OrBits : IBitOperator
{
    public static Vector<byte> Apply(Vector<byte> left, Vector<byte> other) => left | other;

    public static int Apply(int left, int other) => left | other;
}

/// <summary>Bitwise XOR.</summary>
internal readonly struct XorBits : IBitOperator
{
    public static Vector<byte> Apply(Vector<byte> left, Vector<byte> other) => left ^ other;

    public static int Apply(int left, int other) => left ^ other;
}

/// <summary>Bitwise AND NOT, which clears the bits of the first operand that are set in the second.</summary>
internal readonly struct AndNotBits : IBitOperator
{
    public static Vector<byte> Apply(Vector<byte> left, Vector<byte> other) => Vector.AndNot(left, other);

    public static int Apply(int left, int other) => left & ~other;
}
