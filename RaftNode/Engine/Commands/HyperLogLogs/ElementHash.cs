using System.Buffers.Binary;
using System.Numerics;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>The result of hashing an element for a HyperLogLog: a register index and a candidate value for that register.</summary>
/// <param name="Register">The register index.</param>
/// <param name="Value">The 1-based position of the lowest set bit in the remaining hash bits.</param>
internal readonly record struct ElementHash(int Register, int Value)
{
    /// <summary>The number of hash bits used to select one of the 16,384 registers.</summary>
    public const int RegisterBits = 14;

    /// <summary>The number of remaining hash bits, which determine the register value.</summary>
    public const int ValueBits = 64 - RegisterBits;

    /// <summary>The hash seed. It matches the seed in Redis so that HyperLogLogs from different servers can be merged.</summary>
    private const ulong Seed = 0xadc83b19;

    private const ulong Multiplier = 0xc6a4a7935bd1e995;
    private const int Shift = 47;

    public static ElementHash Of(ReadOnlySpan<byte> element)
    {
        var hash = Murmur(element);
        var rest = (hash >> RegisterBits) | (1UL << ValueBits);
        return new ElementHash((int)hash & ((1 << RegisterBits) - 1), BitOperations.TrailingZeroCount(rest) + 1);
    }

    /// <summary>Computes the MurmurHash64A hash. See https://github.com/aappleby/smhasher/blob/master/src/MurmurHash2.cpp</summary>
    private static ulong Murmur(ReadOnlySpan<byte> bytes)
    {
        var hash = Seed ^ ((ulong)bytes.Length * Multiplier);
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            var part = BinaryPrimitives.ReadUInt64LittleEndian(bytes) * Multiplier;
            hash = (hash ^ ((part ^ (part >> Shift)) * Multiplier)) * Multiplier;
        }

        if (!bytes.IsEmpty)
        {
            var rest = 0UL;
            for (var i = bytes.Length - 1; i >= 0; i--)
            {
                rest = (rest << 8) | bytes[i];
            }

            hash = (hash ^ rest) * Multiplier;
        }

        hash = (hash ^ (hash >> Shift)) * Multiplier;
        return hash ^ (hash >> Shift);
    }
}
