namespace RaftNode.Commands.Bitmaps;

/// <summary>Bits of a string that follow each other.</summary>
/// <param name="First">The position of the first one.</param>
/// <param name="Last">The position of the last one; before the first where there is none.</param>
internal readonly record struct BitRange(long First, long Last)
{
    private const int BitsInByte = 8;

    public bool IsEmpty => First > Last;

    /// <summary>All bits of a string of so many bytes.</summary>
    public static BitRange All(int length) => new(0, ((long)length * BitsInByte) - 1);

    /// <summary>From one index to another, both included and each from the end when negative, in a string of so many bytes.</summary>
    /// <param name="start">The one.</param>
    /// <param name="end">The other.</param>
    /// <param name="length">The length of the string, in bytes.</param>
    /// <param name="isInBits">Whether the indexes are those of bits and not of bytes.</param>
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
