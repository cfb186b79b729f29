using RaftNode.Store.Numbers;
using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>One bound of a score range: <c>1.5</c> (inclusive) or <c>(1.5</c> (exclusive).</summary>
/// <param name="Score">The score.</param>
/// <param name="IsOpen">Whether the bound is exclusive.</param>
internal readonly record struct ScoreBound(double Score, bool IsOpen)
{
    public static bool TryParse(ReadOnlySpan<byte> text, out ScoreBound bound)
    {
        var isOpen = text is [(byte)'(', ..];
        var isNumber = DoubleText.TryParseBound(isOpen ? text[1..] : text, out var score);
        bound = new ScoreBound(score, isOpen);
        return isNumber;
    }

    /// <summary>Returns the rank at which a range starts when this is its lower bound.</summary>
    public int CountBefore(ZsetValue zset) => zset.CountBelow(Score, orEqual: IsOpen);

    /// <summary>Returns the exclusive rank at which a range ends when this is its upper bound.</summary>
    public int CountUpTo(ZsetValue zset) => zset.CountBelow(Score, orEqual: !IsOpen);
}
