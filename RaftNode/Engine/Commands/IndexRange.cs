namespace RaftNode.Commands;

/// <summary>A contiguous range of elements in a list or sorted set.</summary>
/// <param name="Start">The index of the first element.</param>
/// <param name="Count">The number of elements. If this is 0, the start index is meaningless.</param>
internal readonly record struct IndexRange(long Start, long Count)
{
    /// <summary>Creates a range from inclusive start and end indexes. Negative indexes count from the end of the collection.</summary>
    /// <param name="first">The start index.</param>
    /// <param name="last">The end index.</param>
    /// <param name="count">The total number of elements in the collection.</param>
    public static IndexRange Of(long first, long last, long count)
    {
        var start = Math.Max(0, first < 0 ? first + count : first);
        var end = Math.Min(count - 1, last < 0 ? last + count : last);
        return start <= end ? new IndexRange(start, end - start + 1) : default;
    }
}
