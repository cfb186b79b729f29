using System.Buffers.Binary;
using System.Numerics;

namespace RaftNode;

/// <summary>
/// CRC-32C (Castagnoli), which processors compute: it finds every change of up to 32 bits in a row, and all but one of 4 billion others.
/// </summary>
internal static class Crc32C
{
    /// <summary>Continues a checksum over more bytes. The checksum of no bytes is 0.</summary>
    public static uint Append(uint checksum, ReadOnlySpan<byte> bytes)
    {
        var state = ~checksum;
        while (bytes.Length >= sizeof(ulong))
        {
            state = BitOperations.Crc32C(state, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[sizeof(ulong)..];
        }

        foreach (var value in bytes)
        {
            state = BitOperations.Crc32C(state, value);
        }

        return ~state;
    }
}
