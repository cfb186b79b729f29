using System.Numerics;

namespace RedisLib.Routing;

/// <summary>Computes a fast CRC-32C hash of a key for use in the connection's internal lookup tables.</summary>
internal static class KeyHash
{
    public static uint Compute(ReadOnlySpan<byte> key)
    {
        var hash = uint.MaxValue;
        for (; key.Length >= sizeof(ulong); key = key[sizeof(ulong)..])
        {
            hash = BitOperations.Crc32C(hash, BitConverter.ToUInt64(key));
        }

        foreach (var last in key)
        {
            hash = BitOperations.Crc32C(hash, last);
        }

        return hash;
    }
}
