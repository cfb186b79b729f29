using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>Operates on unpacked HyperLogLog registers (one byte each), which are used for merging and counting.</summary>
internal static class RegisterBytes
{
    /// <summary>Sets each register to the maximum of its own value and the corresponding register in <paramref name="others"/>.</summary>
    public static void Merge(Span<byte> registers, ReadOnlySpan<byte> others)
    {
        var vectors = MemoryMarshal.Cast<byte, Vector<byte>>(registers);
        var otherVectors = MemoryMarshal.Cast<byte, Vector<byte>>(others);
        for (var i = 0; i < vectors.Length; i++)
        {
            vectors[i] = Vector.Max(vectors[i], otherVectors[i]);
        }
    }
}
