using System.Buffers.Binary;
using RaftNode.Store.Keys;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>The string that a HyperLogLog is, byte by byte as Redis has it.</summary>
/// <remarks>
/// <c>HYLL, encoding (1), spare (3), cached count (8), registers</c>. The registers are <see cref="DenseRegisters"/> or
/// <see cref="SparseRegisters"/>. The highest bit of the count says that it is out of date.
/// </remarks>
internal static class HyperLogLogText
{
    public const int HeaderBytes = 16;

    public const int DenseBytes = HeaderBytes + DenseRegisters.Bytes;

    /// <summary>A new one has a header and one run of two bytes.</summary>
    public const int EmptyBytes = HeaderBytes + 2;

    private const int EncodingOffset = 4;
    private const int CountOffset = 8;
    private const byte Dense = 0;
    private const byte Sparse = 1;
    private const byte OutOfDate = 0x80;

    private static ReadOnlySpan<byte> Magic => "HYLL"u8;

    /// <summary>Whether an entry holds a HyperLogLog, as far as its header tells.</summary>
    public static bool IsOne(Entry entry) =>
        entry.Encoding != DataEncoding.Integer && entry.Bytes is { Length: >= HeaderBytes } text && text.StartsWith(Magic)
        && (text[EncodingOffset] == Sparse || (text[EncodingOffset] == Dense && text.Length == DenseBytes));

    public static bool IsDense(ReadOnlySpan<byte> text) => text[EncodingOffset] == Dense;

    /// <summary>Writes a sparse one without elements into <see cref="EmptyBytes"/>.</summary>
    public static void WriteEmpty(Span<byte> text)
    {
        WriteHeader(text, Sparse);
        SparseRegisters.WriteEmpty(text[HeaderBytes..]);
    }

    /// <summary>The count of the last time, unless elements have come since.</summary>
    public static bool TryGetCount(ReadOnlySpan<byte> text, out long count)
    {
        count = BinaryPrimitives.ReadInt64LittleEndian(text[CountOffset..]);
        return count >= 0;
    }

    public static void SetCount(Span<byte> text, long count) => BinaryPrimitives.WriteInt64LittleEndian(text[CountOffset..], count);

    /// <summary>Says that the count is out of date.</summary>
    public static void ForgetCount(Span<byte> text) => text[HeaderBytes - 1] |= OutOfDate;

    /// <summary>Raises registers to what those of a HyperLogLog have, and answers false where that one is damaged.</summary>
    /// <param name="text">The HyperLogLog.</param>
    /// <param name="registers">A byte for each register.</param>
    public static bool TryRaise(ReadOnlySpan<byte> text, Span<byte> registers)
    {
        if (!IsDense(text))
        {
            return SparseRegisters.TryRaise(text[HeaderBytes..], registers);
        }

        Span<byte> unpacked = stackalloc byte[DenseRegisters.Count];
        DenseRegisters.Unpack(text[HeaderBytes..], unpacked);
        RegisterBytes.Raise(registers, unpacked);
        return true;
    }

    /// <summary>Makes a sparse one dense.</summary>
    /// <param name="text">Room for <see cref="DenseBytes"/> at least, which begins with the sparse one.</param>
    /// <param name="length">The length of the sparse one.</param>
    /// <returns>Whether it was a whole one; else nothing has changed.</returns>
    public static bool TryMakeDense(Span<byte> text, int length)
    {
        Span<byte> registers = stackalloc byte[DenseRegisters.Count];
        registers.Clear();
        if (!SparseRegisters.TryRaise(text[HeaderBytes..length], registers))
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
