using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>Registers with a byte for each, as HyperLogLogs are merged and counted.</summary>
internal static class RegisterBytes
{
    /// <summary>Raises each register to the value of its counterpart.</summary>
    public static void Raise(Span<byte> registers, ReadOnlySpan<byte> others)
    {
        var vectors = MemoryMarshal.Cast<byte, Vector<byte>>(registers);
        var otherVectors = MemoryMarshal.Cast<byte, Vector<byte>>(others);
        for (var i = 0; i < vectors.Length; i++)
        {
            vectors[i] = Vector.Max(vectors[i], otherVectors[i]);
        }
    }
}
