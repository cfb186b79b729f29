using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>
/// One bound of a lexicographic range: <c>[a</c> (inclusive), <c>(a</c> (exclusive), or <c>-</c> or <c>+</c> (unbounded).
/// </summary>
internal readonly ref struct LexBound
{
    private ReadOnlySpan<byte> Member { get; init; }

    /// <summary>The first character of the bound: <c>(</c>, <c>[</c>, <c>-</c>, or <c>+</c>.</summary>
    private byte Prefix { get; init; }

    public static bool TryParse(ReadOnlySpan<byte> text, out LexBound bound)
    {
        bound = text.IsEmpty ? default : new LexBound { Prefix = text[0], Member = text[1..] };
        return bound.Prefix is (byte)'(' or (byte)'[' || (bound.Prefix is (byte)'-' or (byte)'+' && bound.Member.IsEmpty);
    }

    /// <summary>Returns the rank at which a range starts when this is its lower bound.</summary>
    public int CountBefore(ZsetValue zset) => Count(zset, orEqual: Prefix == '(');

    /// <summary>Returns the exclusive rank at which a range ends when this is its upper bound.</summary>
    public int CountUpTo(ZsetValue zset) => Count(zset, orEqual: Prefix == '[');

    private int Count(ZsetValue zset, bool orEqual) => (char)Prefix switch
    {
        '-' => 0,
        '+' => zset.Count,
        _ => zset.CountBelow(Member, orEqual),
    };
}
