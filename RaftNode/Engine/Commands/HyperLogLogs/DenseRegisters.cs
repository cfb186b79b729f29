using System.Buffers.Binary;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>The registers of a large HyperLogLog: six bits for each, the lowest ones of a byte first.</summary>
internal static class DenseRegisters
{
    public const int Count = 1 << ElementHash.RegisterBits;

    /// <summary>The length of all registers, in bytes.</summary>
    public const int Bytes = Count * RegisterBits / 8;

    /// <summary>A register has less than this.</summary>
    public const int EndValue = 1 << RegisterBits;

    private const int RegisterBits = 6;

    /// <summary>
    /// The number of registers that are read together: they fill whole bytes, and a number of 64 bits when each has a byte.
    /// </summary>
    private const int GroupCount = 8;
    private const int GroupBytes = GroupCount * RegisterBits / 8;

    /// <summary>Raises a register to a value, and answers whether it was lower.</summary>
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

    /// <summary>Gives each register a byte of its own.</summary>
    public static void Unpack(ReadOnlySpan<byte> registers, Span<byte> target)
    {
        for (var i = 0; i < Count / GroupCount; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(target[(i * GroupCount)..], Unpack(GroupOf(registers, i)));
        }
    }

    private static ulong GroupOf(ReadOnlySpan<byte> registers, int index)
    {
        // The last group has no bytes behind it to read along.
        var at = index * GroupBytes;
        return at + sizeof(ulong) <= registers.Length
            ? BinaryPrimitives.ReadUInt64LittleEndian(registers[at..])
            : BinaryPrimitives.ReadUInt64LittleEndian(registers[^sizeof(ulong)..]) >> ((sizeof(ulong) - GroupBytes) * 8);
    }

    /// <summary>Spreads 48 bits: those of four registers each first, then of two, then of one.</summary>
    private static ulong Unpack(ulong group)
    {
        group = (group & 0x0000_0000_00ff_ffff) | ((group & 0x0000_ffff_ff00_0000) << 8);
        group = (group & 0x0000_0fff_0000_0fff) | ((group & 0x00ff_f000_00ff_f000) << 4);
        return (group & 0x003f_003f_003f_003f) | ((group & 0x0fc0_0fc0_0fc0_0fc0) << 2);
    }
}
