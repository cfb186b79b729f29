using System.Buffers.Binary;
using RaftNode.Store.Keys;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>Reads and writes the string representation of a HyperLogLog, which is binary-compatible with Redis.</summary>
/// <remarks>
/// The layout is <c>HYLL, encoding (1), unused (3), cached count (8), registers</c>, with sizes in bytes. The registers use the
/// <see cref="DenseRegisters"/> or <see cref="SparseRegisters"/> encoding. The most significant bit of the cached count is set when the
/// count is stale.
/// </remarks>
internal static class HyperLogLogFormat
{
    public const int HeaderBytes = 16;

    public const int DenseBytes = HeaderBytes + DenseRegisters.Bytes;

    /// <summary>The size of an empty HyperLogLog: the header plus a single two-byte zero run.</summary>
    public const int EmptyBytes = HeaderBytes + 2;

    private const int EncodingOffset = 4;
    private const int CountOffset = 8;
    private const byte Dense = 0;
    private const byte Sparse = 1;
    private const byte OutOfDate = 0x80;

    private static ReadOnlySpan<byte> Magic => "HYLL"u8;

    /// <summary>Returns whether a string entry has a valid HyperLogLog header. The registers aren't validated.</summary>
    public static bool IsValid(Entry entry) =>
        entry.Encoding != DataEncoding.Integer && entry.Bytes is { Length: >= HeaderBytes } text && text.StartsWith(Magic)
        && (text[EncodingOffset] == Sparse || (text[EncodingOffset] == Dense && text.Length == DenseBytes));

    public static bool IsDense(ReadOnlySpan<byte> text) => text[EncodingOffset] == Dense;

    /// <summary>Writes an empty sparse HyperLogLog to a buffer of <see cref="EmptyBytes"/> bytes.</summary>
    public static void WriteEmpty(Span<byte> text)
    {
        WriteHeader(text, Sparse);
        SparseRegisters.WriteEmpty(text[HeaderBytes..]);
    }

    /// <summary>Gets the cached cardinality. Returns false if the cached value is stale.</summary>
    public static bool TryGetCount(ReadOnlySpan<byte> text, out long count)
    {
        count = BinaryPrimitives.ReadInt64LittleEndian(text[CountOffset..]);
        return count >= 0;
    }

    public static void SetCount(Span<byte> text, long count) => BinaryPrimitives.WriteInt64LittleEndian(text[CountOffset..], count);

    /// <summary>Marks the cached cardinality as stale.</summary>
    public static void InvalidateCount(Span<byte> text) => text[HeaderBytes - 1] |= OutOfDate;

    /// <summary>
    /// Merges a HyperLogLog into a set of registers by taking the maximum of each register. Returns false if the HyperLogLog is corrupt.
    /// </summary>
    /// <param name="text">The encoded HyperLogLog.</param>
    /// <param name="registers">The unpacked registers to update, one byte each.</param>
    public static bool TryMerge(ReadOnlySpan<byte> text, Span<byte> registers)
    {
        if (!IsDense(text))
        {
            return SparseRegisters.TryMergeInto(text[HeaderBytes..], registers);
        }

        Span<byte> unpacked = stackalloc byte[DenseRegisters.Count];
        DenseRegisters.Unpack(text[HeaderBytes..], unpacked);
        RegisterBytes.Merge(registers, unpacked);
        return true;
    }

    /// <summary>Converts a sparse HyperLogLog to the dense encoding in place.</summary>
    /// <param name="text">A buffer of at least <see cref="DenseBytes"/> bytes that starts with the sparse value.</param>
    /// <param name="length">The length of the sparse value, in bytes.</param>
    /// <returns>False if the sparse value is corrupt, in which case the buffer is unchanged.</returns>
    public static bool TryMakeDense(Span<byte> text, int length)
    {
        Span<byte> registers = stackalloc byte[DenseRegisters.Count];
        registers.Clear();
        if (!SparseRegisters.TryMergeInto(text[HeaderBytes..length], registers))
        {
            return false;
        }

        text[EncodingOffset] = Dense;
        text[HeaderBytes..].Clear();
        for (var i = 0; i < registers.Length; i++)
        {
            if (registers[i] > 0)
            {
                DenseRegisters.Raise(text[HeaderBytes..], i, registers[i]);
            }
        }

        return true;
    }

    private static void WriteHeader(Span<byte> text, byte encoding)
    {
        text[..HeaderBytes].Clear();
        Magic.CopyTo(text);
        text[EncodingOffset] = encoding;
    }
}
