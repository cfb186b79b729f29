using System.Buffers.Binary;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Ways to store a number that a field has no room for.</summary>
internal enum BitOverflow
{
    /// <summary>The highest bits are lost.</summary>
    Wrap,

    /// <summary>The field gets the nearest number that it has room for.</summary>
    Saturate,

    /// <summary>The field stays as it is.</summary>
    Fail,
}

/// <summary>Some bits of a string that are a number, the highest one first.</summary>
/// <param name="Offset">The position of the first one.</param>
/// <param name="Bits">The number of bits: up to 64, or 63 without a sign.</param>
/// <param name="IsSigned">Whether the number may be negative.</param>
internal readonly record struct BitField(long Offset, int Bits, bool IsSigned)
{
    private const int BitsInByte = 8;

    /// <summary>A field of 64 bits is in nine bytes at most, which are read as one number of this size.</summary>
    private const int WindowBytes = 16;
    private const int WindowBits = WindowBytes * BitsInByte;

    /// <summary>The least length of a string that has room for the whole field, in bytes.</summary>
    public int EndBytes => (int)((Offset + Bits - 1) / BitsInByte) + 1;

    private int FirstByte => (int)(Offset / BitsInByte);

    private int BitsBefore => (int)(Offset % BitsInByte);

    private Int128 Least => IsSigned ? -(Int128.One << (Bits - 1)) : 0;

    private Int128 Most => (Int128.One << (IsSigned ? Bits - 1 : Bits)) - 1;

    /// <summary>The number in a string, which goes on with zeros.</summary>
    public long Read(ReadOnlySpan<byte> text) => Truncate((long)(ulong)(WindowOf(text) >> (WindowBits - BitsBefore - Bits)));

    /// <summary>Sets the number in a string that has all bits of the field.</summary>
    public void Write(Span<byte> text, long number)
    {
        var shift = WindowBits - BitsBefore - Bits;
        var mask = UInt128.MaxValue >> (WindowBits - Bits) << shift;
        Span<byte> window = stackalloc byte[WindowBytes];
        BinaryPrimitives.WriteUInt128BigEndian(window, (WindowOf(text) & ~mask) | (((UInt128)(ulong)number << shift) & mask));
        window[..(EndBytes - FirstByte)].CopyTo(text[FirstByte..]);
    }

    /// <summary>A number as the field can have it, or null where it has no room for it and that is a failure.</summary>
    public long? Fit(Int128 number, BitOverflow overflow)
    {
        if (number >= Least && number <= Most)
        {
            return (long)number;
        }

        return overflow switch
        {
            BitOverflow.Wrap => Truncate((long)(ulong)(UInt128)number),
            BitOverflow.Saturate => (long)(number < Least ? Least : Most),
            _ => null,
        };
    }

    /// <summary>The lowest bits of a number, with the sign that they have.</summary>
    private long Truncate(long number)
    {
        var shift = (sizeof(long) * BitsInByte) - Bits;
        return IsSigned ? number << shift >> shift : number << shift >>> shift;
    }

    private UInt128 WindowOf(ReadOnlySpan<byte> text)
    {
        Span<byte> window = stackalloc byte[WindowBytes];
        window.Clear();
        var start = Math.Min(FirstByte, text.Length);
        text[start..Math.Min(EndBytes, text.Length)].CopyTo(window);
        return BinaryPrimitives.ReadUInt128BigEndian(window);
    }
}
