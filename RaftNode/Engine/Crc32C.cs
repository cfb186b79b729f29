using System.Buffers.Binary;
using System.Numerics;

namespace RaftNode;

/// <summary>
/// Computes hardware-accelerated CRC-32C (Castagnoli) checksums. The checksum detects every burst error of up to 32 bits and misses only
/// about one in 4 billion other errors.
/// </summary>
internal static class Crc32C
{
    /// <summary>Updates a checksum with additional bytes. Pass 0 to start a new checksum.</summary>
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
