using System.Buffers.Binary;
using System.Numerics;

namespace RaftNode.Transport.Framing;

/// <summary>CRC-32C, which processors compute. TCP's 16-bit checksum misses damage at gigabytes a day.</summary>
internal static class FrameChecksum
{
    public const uint Start = uint.MaxValue;

    /// <summary>Adds bytes to a state that begins as <see cref="Start"/>.</summary>
    public static uint Append(uint state, ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= sizeof(ulong))
        {
            state = BitOperations.Crc32C(state, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[sizeof(ulong)..];
        }

        foreach (var value in bytes)
        {
            state = BitOperations.Crc32C(state, value);
        }

        return state;
    }
}
