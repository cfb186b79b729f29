using System.Buffers.Binary;

namespace RaftNode.Store.Tables;

/// <summary>
/// Implements the reverse binary iteration that Redis uses for <c>SCAN</c> cursors. In this order, visited buckets stay behind the cursor
/// when the table doubles or halves. A scan starts and ends at cursor 0.
/// </summary>
internal static class ScanCursor
{
    /// <summary>Advances a cursor past all hashes that have the same low bits as the cursor.</summary>
    /// <param name="cursor">The current cursor.</param>
    /// <param name="mask">The mask that selects the low bits.</param>
    public static ulong Next(ulong cursor, ulong mask) => Reverse(Reverse(cursor | ~mask) + 1);

    /// <summary>Returns whether an unfinished scan at the given cursor has already passed a hash and won't visit it again.</summary>
    public static bool HasPassed(ulong cursor, ulong hash) => Reverse(hash) < Reverse(cursor);

    private static ulong Reverse(ulong value)
    {
        value = ((value >> 1) & 0x5555555555555555) | ((value & 0x5555555555555555) << 1);
        value = ((value >> 2) & 0x3333333333333333) | ((value & 0x3333333333333333) << 2);
        value = ((value >> 4) & 0x0f0f0f0f0f0f0f0f) | ((value & 0x0f0f0f0f0f0f0f0f) << 4);
        return BinaryPrimitives.ReverseEndianness(value);
    }
}
