using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>A sorted set range parsed from a request. Lexicographic bounds point into the request buffer.</summary>
internal readonly ref struct ZsetRange
{
    private RangeKind Kind { get; init; }

    private long Start { get; init; }

    private long Stop { get; init; }

    private ScoreBound Lowest { get; init; }

    private ScoreBound Highest { get; init; }

    private LexBound First { get; init; }

    private LexBound Last { get; init; }

    /// <summary>Parses a range, or replies with an error.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="kind">The type of range.</param>
    /// <param name="from">The argument index of the lower bound.</param>
    /// <param name="to">The argument index of the upper bound.</param>
    /// <param name="range">The parsed range.</param>
    public static bool TryRead(CommandContext context, RangeKind kind, int from, int to, out ZsetRange range)
    {
        range = default;
        switch (kind)
        {
            case RangeKind.Score:
                if (!ScoreBound.TryParse(context[from], out var lowest) || !ScoreBound.TryParse(context[to], out var highest))
                {
                    context.Fail("ERR min or max is not a float"u8);
                    return false;
                }

                range = new ZsetRange { Kind = kind, Lowest = lowest, Highest = highest };
                return true;
            case RangeKind.Member:
                if (!LexBound.TryParse(context[from], out var first) || !LexBound.TryParse(context[to], out var last))
                {
                    context.Fail("ERR min or max not valid string range item"u8);
                    return false;
                }

                range = new ZsetRange { Kind = kind, First = first, Last = last };
                return true;
            default:
                if (!context.TryReadInteger(from, out var start) || !context.TryReadInteger(to, out var stop))
                {
                    return false;
                }

                range = new ZsetRange { Kind = kind, Start = start, Stop = stop };
                return true;
        }
    }

    /// <summary>Returns the ranks of the members that fall within the range.</summary>
    /// <param name="zset">The sorted set.</param>
    /// <param name="isReverse">Whether rank bounds count from the highest-scoring member.</param>
    public RankRange In(ZsetValue zset, bool isReverse = false) => Kind switch
    {
        RangeKind.Score => RankRange.Between(Lowest.CountBefore(zset), Highest.CountUpTo(zset)),
        RangeKind.Member => RankRange.Between(First.CountBefore(zset), Last.CountUpTo(zset)),
        _ => ByRank(zset.Count, isReverse),
    };

    private RankRange ByRank(int count, bool isReverse)
    {
        var ranks = IndexRange.Of(Start, Stop, count);
        return new RankRange((int)(isReverse ? count - ranks.Start - ranks.Count : ranks.Start), (int)ranks.Count);
    }
}
