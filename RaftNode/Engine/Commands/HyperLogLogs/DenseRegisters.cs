using System.Buffers.Binary;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>
/// Reads and writes the dense HyperLogLog encoding, which packs 6-bit registers starting at the least significant bit of each byte.
/// </summary>
internal static class DenseRegisters
{
    public const int Count = 1 << ElementHash.RegisterBits;

    /// <summary>The total size of the packed registers, in bytes.</summary>
    public const int Bytes = Count * RegisterBits / 8;

    /// <summary>The exclusive upper bound of a register value.</summary>
    public const int EndValue = 1 << RegisterBits;

    private const int RegisterBits = 6;

    /// <summary>
    /// The number of registers unpacked at a time. Eight registers occupy exactly six bytes when packed, and one 64-bit word when unpacked.
    /// </summary>
    private const int GroupCount = 8;
    private const int GroupBytes = GroupCount * RegisterBits / 8;

    /// <summary>Sets a register to the given value if its current value is lower. Returns true if the register changed.</summary>
    public static bool Raise(Span<byte> registers, int index, int value)
    {
        var (at, shift) = (index * RegisterBits / 8, index * RegisterBits % 8);
        if (shift <= 8 - RegisterBits)
        {
            ref var only = ref registers[at];
            if (((only >> shift) & (EndValue - 1)) >= value)
            {
                return false;
            }

            only = (byte)((only & ~((EndValue - 1) << shift)) | (value << shift));
            return true;
        }

        var both = BinaryPrimitives.ReadUInt16LittleEndian(registers[at..]);
        if (((both >> shift) & (EndValue - 1)) >= value)
        {
            return false;
        }

        BinaryPrimitives.WriteUInt16LittleEndian(registers[at..], (ushort)((both & ~((EndValue - 1) << shift)) | (value << shift)));
        return true;
    }

    /// <summary>Unpacks the 6-bit registers into one byte each.</summary>
    public static void Unpack(ReadOnlySpan<byte> registers, Span<byte> target)
    {
        for (var i = 0; i < Count / GroupCount; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(target[(i * GroupCount)..], Unpack(ReadGroup(registers, i)));
        }
    }

    private static ulong ReadGroup(ReadOnlySpan<byte> registers, int index)
    {
        // For the last group, an 8-byte read would run past the end of the buffer. Read the final 8 bytes and shift instead.
        var at = index * GroupBytes;
        return at + sizeof(ulong) <= registers.Length
            ? BinaryPrimitives.ReadUInt64LittleEndian(registers[at..])
            : BinaryPrimitives.ReadUInt64LittleEndian(registers[^sizeof(ulong)..]) >> ((sizeof(ulong) - GroupBytes) * 8);
    }

    /// <summary>Expands eight packed 6-bit registers into eight bytes by repeatedly splitting the 48 bits in half.</summary>
    private static ulong Unpack(ulong group)
    {
        group = (group & 0x0000_0000_00ff_ffff) | ((group & 0x0000_ffff_ff00_0000) << 8);
        group = (group & 0x0000_0fff_0000_0fff) | ((group & 0x00ff_f000_00ff_f000) << 4);
        return (group & 0x003f_003f_003f_003f) | ((group & 0x0fc0_0fc0_0fc0_0fc0) << 2);
    }
}
