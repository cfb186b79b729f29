using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace RaftNode.Store.Tables;

/// <summary>
/// Implements SipHash-1-3 (Aumasson and Bernstein, 2012) with a random per-process key, which prevents clients from causing hash collisions
/// on purpose.
/// </summary>
internal static class SipHash
{
    /// <summary>
    /// The name of the <see cref="AppContext"/> entry that overrides the random hash key. Simulations set this entry before the first hash
    /// is computed to make runs deterministic.
    /// </summary>
    public const string KeyName = "RaftNode.HashKey";

    private static readonly ulong Key0 = GenerateKey();
    private static readonly ulong Key1 = GenerateKey();

    /// <summary>
    /// Computes a hash using the per-process key. This method isn't inlined because it would exhaust the JIT inlining budget of the calling
    /// command.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static ulong Compute(ReadOnlySpan<byte> bytes) => Compute(bytes, Key0, Key1);

    /// <summary>Computes a hash using an explicit key, which allows checking the implementation against published test vectors.</summary>
    [SkipLocalsInit]
    public static ulong Compute(ReadOnlySpan<byte> bytes, ulong key0, ulong key1)
    {
        var v0 = key0 ^ 0x736f6d6570736575;
        var v1 = key1 ^ 0x646f72616e646f6d;
        var v2 = key0 ^ 0x6c7967656e657261;
        var v3 = key1 ^ 0x7465646279746573;
        var words = MemoryMarshal.Cast<byte, ulong>(bytes);
        foreach (var word in words)
        {
            v3 ^= word;
            Round(ref v0, ref v1, ref v2, ref v3);
            v0 ^= word;
        }

        var last = LastWord(bytes[(words.Length * sizeof(ulong))..]) | ((ulong)bytes.Length << 56);
        v3 ^= last;
        Round(ref v0, ref v1, ref v2, ref v3);
        v0 ^= last;
        v2 ^= 0xff;
        Round(ref v0, ref v1, ref v2, ref v3);
        Round(ref v0, ref v1, ref v2, ref v3);
        Round(ref v0, ref v1, ref v2, ref v3);
        return v0 ^ v1 ^ v2 ^ v3;
    }

    private static ulong GenerateKey() =>
        AppContext.GetData(KeyName) is ulong key
            ? key
            : BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    private static ulong LastWord(ReadOnlySpan<byte> rest)
    {
        ulong word = 0;
        for (var i = rest.Length - 1; i >= 0; i--)
        {
            word = (word << 8) | rest[i];
        }

        return word;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Round(ref ulong v0, ref ulong v1, ref ulong v2, ref ulong v3)
    {
        v0 += v1;
        v1 = BitOperations.RotateLeft(v1, 13) ^ v0;
        v0 = BitOperations.RotateLeft(v0, 32);
        v2 += v3;
        v3 = BitOperations.RotateLeft(v3, 16) ^ v2;
        v0 += v3;
        v3 = BitOperations.RotateLeft(v3, 21) ^ v0;
        v2 += v1;
        v1 = BitOperations.RotateLeft(v1, 17) ^ v2;
        v2 = BitOperations.RotateLeft(v2, 32);
    }
}
