using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>
/// One bound of a lexicographic range: <c>[a</c> (inclusive), <c>(a</c> (exclusive), or <c>-</c> or <c>+</c> (unbounded).
/// </summary>
internal readonly ref struct MemberBorder
{
    private ReadOnlySpan<byte> Member { get; init; }

    /// <summary>The first character of the bound: <c>(</c>, <c>[</c>, <c>-</c>, or <c>+</c>.</summary>
    private byte Mark { get; init; }

    public static bool TryParse(ReadOnlySpan<byte> text, out MemberBorder border)
    {
        border = text.IsEmpty ? default : new MemberBorder { Mark = text[0], Member = text[1..] };
        return border.Mark is (byte)'(' or (byte)'[' || (border.Mark is (byte)'-' or (byte)'+' && border.Member.IsEmpty);
    }

    /// <summary>Returns the rank at which a range starts when this is its lower bound.</summary>
    public int CountBefore(ZsetValue zset) => Count(zset, orEqual: Mark == '(');

    /// <summary>Returns the exclusive rank at which a range ends when this is its upper bound.</summary>
    public int CountUpTo(ZsetValue zset) => Count(zset, orEqual: Mark == '[');

    private int Count(ZsetValue zset, bool orEqual) => (char)Mark switch
    {
        '-' => 0,
        '+' => zset.Count,
        _ => zset.CountBelow(Member, orEqual),
    };
}
