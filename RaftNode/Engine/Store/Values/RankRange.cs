namespace RaftNode.Store.Values;

/// <summary>Represents a contiguous range of sorted set members by rank.</summary>
/// <param name="First">The zero-based rank of the first member.</param>
/// <param name="Count">The number of members in the range.</param>
internal readonly record struct RankRange(int First, int Count)
{
    public static RankRange None => default;

    /// <summary>Gets the rank of the last member in the range.</summary>
    public int Last => First + Count - 1;

    /// <summary>
    /// Creates a range from an inclusive start rank and an exclusive end rank. The range is empty if the end isn't greater than the start.
    /// </summary>
    public static RankRange Between(int before, int upTo) => upTo > before ? new RankRange(before, upTo - before) : None;

    /// <summary>Applies the offset and count of a <c>LIMIT</c> clause to the range.</summary>
    /// <param name="skipped">The number of members to skip. A negative value produces an empty range.</param>
    /// <param name="limit">The maximum number of members to include, or a negative value for no limit.</param>
    /// <param name="isReverse">Whether to count from the end of the range.</param>
    public RankRange Limit(long skipped, long limit, bool isReverse)
    {
        var left = skipped < 0 || skipped >= Count ? 0 : Count - (int)skipped;
        var taken = limit < 0 ? left : (int)Math.Min(left, limit);
        return new RankRange(isReverse ? First + left - taken : First + Count - left, taken);
    }
}
