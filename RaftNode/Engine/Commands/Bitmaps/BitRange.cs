namespace RaftNode.Commands.Bitmaps;

/// <summary>A contiguous range of bits in a string.</summary>
/// <param name="First">The offset of the first bit.</param>
/// <param name="Last">The offset of the last bit. It is less than the first offset if the range is empty.</param>
internal readonly record struct BitRange(long First, long Last)
{
    private const int BitsInByte = 8;

    public bool IsEmpty => First > Last;

    /// <summary>Returns the range that covers an entire string of the given length in bytes.</summary>
    public static BitRange All(int length) => new(0, ((long)length * BitsInByte) - 1);

    /// <summary>Creates a bit range from inclusive start and end indexes. Negative indexes count from the end of the string.</summary>
    /// <param name="start">The start index.</param>
    /// <param name="end">The end index.</param>
    /// <param name="length">The length of the string, in bytes.</param>
    /// <param name="isInBits">True if the indexes are in bits, or false if they are in bytes.</param>
    public static BitRange Of(long start, long end, int length, bool isInBits)
    {
        var total = isInBits ? (long)length * BitsInByte : length;
        var first = Math.Max(0, start < 0 ? start + total : start);
        var last = Math.Min(total - 1, Math.Max(0, end < 0 ? end + total : end));
        return first > last ? new BitRange(0, -1)
            : isInBits ? new BitRange(first, last)
            : new BitRange(first * BitsInByte, (last * BitsInByte) + BitsInByte - 1);
    }
}
