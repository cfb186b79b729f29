using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Makes one bit of two: of many pairs at once, or of those of two bytes.</summary>
internal interface IBitPair
{
    static abstract Vector<byte> Of(Vector<byte> one, Vector<byte> other);

    static abstract int Of(int one, int other);
}

/// <summary>Combines two strings bit by bit.</summary>
internal static class BitPairs
{
    /// <summary>Puts what two strings make into the first one. The second one may be shorter, and goes on with zeros.</summary>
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

        // One and zero make one in all but this.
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

/// <summary>The first one without the other.</summary>
internal readonly struct AndNotBits : IBitPair
{
    public static Vector<byte> Of(Vector<byte> one, Vector<byte> other) => Vector.AndNot(one, other);

    public static int Of(int one, int other) => one & ~other;
}
