using System.Buffers.Binary;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Specifies how BITFIELD handles a value that doesn't fit in the field.</summary>
internal enum BitOverflow
{
    /// <summary>Wraps around by discarding the high-order bits.</summary>
    Wrap,

    /// <summary>Clamps the value to the field's minimum or maximum.</summary>
    Saturate,

    /// <summary>Leaves the field unchanged.</summary>
    Fail,
}

/// <summary>An integer field within a string, stored most significant bit first.</summary>
/// <param name="Offset">The bit offset of the field.</param>
/// <param name="Bits">The width in bits: at most 64 for a signed field, or 63 for an unsigned field.</param>
/// <param name="IsSigned">Whether the field is signed.</param>
internal readonly record struct BitField(long Offset, int Bits, bool IsSigned)
{
    private const int BitsInByte = 8;

    /// <summary>
    /// The size of the window used to read a field as one 128-bit integer. An unaligned 64-bit field spans up to nine bytes.
    /// </summary>
    private const int WindowBytes = 16;
    private const int WindowBits = WindowBytes * BitsInByte;

    /// <summary>The minimum string length, in bytes, that contains the entire field.</summary>
    public int EndBytes => (int)((Offset + Bits - 1) / BitsInByte) + 1;

    private int FirstByte => (int)(Offset / BitsInByte);

    private int BitsBefore => (int)(Offset % BitsInByte);

    private Int128 MinValue => IsSigned ? -(Int128.One << (Bits - 1)) : 0;

    private Int128 MaxValue => (Int128.One << (IsSigned ? Bits - 1 : Bits)) - 1;

    /// <summary>Reads the field from a string. Bits past the end of the string are treated as zero.</summary>
    public long Read(ReadOnlySpan<byte> text) => Truncate((long)(ulong)(ReadWindow(text) >> (WindowBits - BitsBefore - Bits)));

    /// <summary>Writes the field. The string must be long enough to contain the entire field.</summary>
    public void Write(Span<byte> text, long number)
    {
        var shift = WindowBits - BitsBefore - Bits;
        var mask = UInt128.MaxValue >> (WindowBits - Bits) << shift;
        Span<byte> window = stackalloc byte[WindowBytes];
        BinaryPrimitives.WriteUInt128BigEndian(window, (ReadWindow(text) & ~mask) | (((UInt128)(ulong)number << shift) & mask));
        window[..(EndBytes - FirstByte)].CopyTo(text[FirstByte..]);
    }

    /// <summary>
    /// Applies the overflow mode to fit a value into the field. Returns null if the value overflows and the mode is FAIL.
    /// </summary>
    public long? Fit(Int128 number, BitOverflow overflow)
    {
        if (number >= MinValue && number <= MaxValue)
        {
            return (long)number;
        }

        return overflow switch
        {
            BitOverflow.Wrap => Truncate((long)(ulong)(UInt128)number),
            BitOverflow.Saturate => (long)(number < MinValue ? MinValue : MaxValue),
            _ => null,
        };
    }

    /// <summary>Truncates a value to the field width, and sign-extends the result if the field is signed.</summary>
    private long Truncate(long number)
    {
        var shift = (sizeof(long) * BitsInByte) - Bits;
        return IsSigned ? number << shift >> shift : number << shift >>> shift;
    }

    private UInt128 ReadWindow(ReadOnlySpan<byte> text)
    {
        Span<byte> window = stackalloc byte[WindowBytes];
        window.Clear();
        var start = Math.Min(FirstByte, text.Length);
        text[start..Math.Min(EndBytes, text.Length)].CopyTo(window);
        return BinaryPrimitives.ReadUInt128BigEndian(window);
    }
}
