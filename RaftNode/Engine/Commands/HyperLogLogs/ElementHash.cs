using System.Buffers.Binary;
using System.Numerics;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>The trace of an element in a HyperLogLog: it names a register, and the least that this has from then on.</summary>
/// <param name="Register">The register's number.</param>
/// <param name="Value">Which bit of the rest of the hash is the first one that is set, from 1.</param>
internal readonly record struct ElementHash(int Register, int Value)
{
    /// <summary>The number of bits of a hash that name one of 16,384 registers.</summary>
    public const int RegisterBits = 14;

    /// <summary>The others, where the first one that is set is looked for.</summary>
    public const int ValueBits = 64 - RegisterBits;

    /// <summary>The seed that Redis has, by which HyperLogLogs of different servers can be merged.</summary>
    private const ulong Seed = 0xadc83b19;

    private const ulong Multiplier = 0xc6a4a7935bd1e995;
    private const int Shift = 47;

    public static ElementHash Of(ReadOnlySpan<byte> element)
    {
        var hash = Murmur(element);
        var rest = (hash >> RegisterBits) | (1UL << ValueBits);
        return new ElementHash((int)hash & ((1 << RegisterBits) - 1), BitOperations.TrailingZeroCount(rest) + 1);
    }

    /// <summary>MurmurHash64A. https://github.com/aappleby/smhasher/blob/master/src/MurmurHash2.cpp</summary>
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
