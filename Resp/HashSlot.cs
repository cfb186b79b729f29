using System.Buffers;
using System.Text;

namespace RedisLib.Slots;

/// <summary>
/// Computes Redis Cluster hash slots. A key's slot is the CRC16 of the key or its hash tag, modulo 16,384 (see "Key distribution model" in
/// the Redis Cluster specification).
/// </summary>
public static class HashSlot
{
    /// <summary>The number of hash slots in a Redis Cluster.</summary>
    public const int Count = 16384;

    /// <summary>The CRC-16/XMODEM polynomial. This variant has an initial value of 0 and no bit reflection.</summary>
    private const int Polynomial = 0x1021;

    /// <summary>The maximum buffer size, in bytes, for encoding a key on the stack. Longer keys use a pooled array.</summary>
    private const int MaxStackBytes = 256;

    private static readonly ushort[] Table = CreateTable();

    /// <summary>Returns the hash slot of a key, using its UTF-8 encoding.</summary>
    public static int Of(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var size = Encoding.UTF8.GetMaxByteCount(key.Length);
        var rented = size > MaxStackBytes ? ArrayPool<byte>.Shared.Rent(size) : null;
        var bytes = rented ?? stackalloc byte[MaxStackBytes];
        var slot = Of(bytes[..Encoding.UTF8.GetBytes(key, bytes)]);
        if (rented is not null)
        {
            ArrayPool<byte>.Shared.Return(rented);
        }

        return slot;
    }

    /// <summary>Returns the hash slot of a binary key.</summary>
    public static int Of(ReadOnlySpan<byte> key) => Crc16(Tag(key)) % Count;

    /// <summary>Computes the CRC-16/XMODEM checksum of the specified bytes.</summary>
    internal static ushort Crc16(ReadOnlySpan<byte> bytes)
    {
        ushort crc = 0;
        foreach (var value in bytes)
        {
            crc = (ushort)((crc << 8) ^ Table[(crc >> 8) ^ value]);
        }

        return crc;
    }

    /// <summary>
    /// Returns the key's hash tag, which is the text between the first <c>{</c> and the next <c>}</c>. Returns the whole key if the tag is
    /// missing or empty.
    /// </summary>
    private static ReadOnlySpan<byte> Tag(ReadOnlySpan<byte> key)
    {
        var open = key.IndexOf((byte)'{');
        if (open < 0)
        {
            return key;
        }

        var length = key[(open + 1)..].IndexOf((byte)'}');
        return length > 0 ? key.Slice(open + 1, length) : key;
    }

    private static ushort[] CreateTable()
    {
        var table = new ushort[256];
        for (var i = 0; i < table.Length; i++)
        {
            var crc = i << 8;
            for (var bit = 0; bit < 8; bit++)
            {
                crc = (crc & 0x8000) != 0 ? (crc << 1) ^ Polynomial : crc << 1;
            }

            table[i] = (ushort)crc;
        }

        return table;
    }
}
