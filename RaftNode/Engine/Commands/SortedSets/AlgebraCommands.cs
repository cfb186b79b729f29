using RaftNode.Commands.Elements;
using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>
/// Implements ZINTER, ZUNION, ZDIFF, and their variants, which accept both sorted sets and sets as input. See
/// https://redis.io/docs/latest/commands/?group=sorted-set
/// </summary>
internal static class AlgebraCommands
{
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory;
    private const AlgebraOptions Combining = AlgebraOptions.Weights | AlgebraOptions.Aggregate;
    private const string DifferenceComplexity = "O(N*log(N)) where N is the total number of members in all inputs";
    private const string IntersectionComplexity = "O(N*M*log(N)) for M inputs, where N is the size of the smallest input";
    private const string UnionComplexity = "O(N*log(N)) where N is the total number of members in all inputs";

    private delegate void SetOperation(AlgebraRequest request, RankedSet result);

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("zdiff", -3, CommandFlags.ReadOnly, KeySpecification.Counted, context => Reply(context, Difference, AlgebraOptions.None))
        {
            Summary = "Subtract multiple sorted sets", Since = "6.2.0", Complexity = DifferenceComplexity,
            Arguments = "numkeys:integer key... [WITHSCORES]",
        },
        new("zdiffstore", -4, Write, KeySpecification.OneAndCounted.WithUse(
            KeyUse.Overwrite | KeyUse.Update, KeyUse.ReadOnly | KeyUse.Access),
            context => Store(context, Difference, AlgebraOptions.None, "zdiffstore"u8))
        {
            Summary = "Subtract multiple sorted sets and store the resulting sorted set in a new key", Since = "6.2.0",
            Complexity = DifferenceComplexity,
            Arguments = "destination:key numkeys:integer key...",
        },
        new("zinter", -3, CommandFlags.ReadOnly, KeySpecification.Counted, context => Reply(context, Intersection, Combining))
        {
            Summary = "Intersect multiple sorted sets", Since = "6.2.0", Complexity = IntersectionComplexity,
            Arguments = "numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE (SUM | MIN | MAX | COUNT)] [WITHSCORES]",
        },
        new("zintercard", -3, CommandFlags.ReadOnly, KeySpecification.Counted, CountIntersection)
        {
            Summary = "Intersect multiple sorted sets and return the cardinality of the result",
            Since = "7.0.0",
            Complexity = "O(N*M) where N is the size of the smallest input and M is the number of inputs",
            Arguments = "numkeys:integer key... [LIMIT limit:integer]",
        },
        new("zinterstore", -4, Write, KeySpecification.OneAndCounted.WithUse(
            KeyUse.Overwrite | KeyUse.Update, KeyUse.ReadOnly | KeyUse.Access),
            context => Store(context, Intersection, Combining, "zinterstore"u8))
        {
            Summary = "Intersect multiple sorted sets and store the resulting sorted set in a new key", Since = "2.0.0",
            Complexity = IntersectionComplexity,
            Arguments = "destination:key numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE (SUM | MIN | MAX | COUNT)]",
        },
        new("zunion", -3, CommandFlags.ReadOnly, KeySpecification.Counted, context => Reply(context, Union, Combining))
        {
            Summary = "Add multiple sorted sets", Since = "6.2.0", Complexity = UnionComplexity,
            Arguments = "numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE (SUM | MIN | MAX | COUNT)] [WITHSCORES]",
        },
        new("zunionstore", -4, Write, KeySpecification.OneAndCounted.WithUse(
            KeyUse.Overwrite | KeyUse.Update, KeyUse.ReadOnly | KeyUse.Access),
            context => Store(context, Union, Combining, "zunionstore"u8))
        {
            Summary = "Add multiple sorted sets and store the resulting sorted set in a new key", Since = "2.0.0",
            Complexity = UnionComplexity,
            Arguments = "destination:key numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE (SUM | MIN | MAX | COUNT)]",
        },
    ];

    private static void Reply(CommandContext context, SetOperation operation, AlgebraOptions options)
    {
        if (AlgebraRequest.Read(context, start: 1, options | AlgebraOptions.WithScores) is not { } request)
        {
            return;
        }

        var result = new RankedSet();
        operation(request, result);
        context.Reply.WriteMembers(new ZsetCursor(result.At(0), result.Count, isReverse: false), result.Count, request.WithScores);
        result.Free();
    }

    private static void Store(CommandContext context, SetOperation operation, AlgebraOptions options, ReadOnlySpan<byte> eventName)
    {
        if (AlgebraRequest.Read(context, start: 2, options) is not { } request)
        {
            return;
        }

        // Compute the full result before overwriting the destination, because the destination may also be a source.
        var result = new RankedSet();
        operation(request, result);
        if (request.Aggregate == Aggregate.Count)
        {
            // Propagate the result instead of the command, because a Redis 7 replica would silently skip a command that uses AGGREGATE
            // COUNT.
            StoredMembers.Propagate(context, result);
        }

        StoredMembers.StoreAndReply(context, result, eventName);
    }

    private static void CountIntersection(CommandContext context)
    {
        if (AlgebraRequest.Read(context, start: 1, AlgebraOptions.Limit) is not { } request)
        {
            return;
        }

        var limit = request.Limit == 0 ? long.MaxValue : request.Limit;
        var count = 0L;
        var sources = OrderBySize(request);
        var cursor = 0UL;
        do
        {
            cursor = sources[0].Scan(
                cursor, ElementCommands.ScanBatchSize,
                (member, _) => count += TryCombine(sources, request.Aggregate, member, score: 0, out double _) ? 1 : 0);
        }
        while (cursor != 0 && count < limit);
        context.Reply.WriteInteger(Math.Min(count, limit));
    }

    private static void Difference(AlgebraRequest request, RankedSet result) => request.Sources[0].ForEach((member, score) =>
    {
        for (var i = 1; i < request.Sources.Length; i++)
        {
            if (request.Sources[i].TryGetScore(member, out _))
            {
                return;
            }
        }

        result.Add(member, score);
    });

    private static void Intersection(AlgebraRequest request, RankedSet result)
    {
        var sources = OrderBySize(request);
        sources[0].ForEach((member, score) =>
        {
            if (TryCombine(sources, request.Aggregate, member, score, out var combined))
            {
                result.Add(member, combined);
            }
        });
    }

    private static void Union(AlgebraRequest request, RankedSet result)
    {
        foreach (var source in OrderBySize(request))
        {
            source.ForEach((member, score) =>
            {
                var weighed = NaNToZero(Weigh(request.Aggregate, source, score));
                var block = result.Find(member, out var hash);
                if (block.IsNone)
                {
                    result.Add(member, hash, weighed);
                }
                else
                {
                    result.SetScore(block, Combine(request.Aggregate, RankedSet.GetScore(block), weighed));
                }
            });
        }
    }

    /// <summary>
    /// Orders the sources by size, smallest first, so that an intersection iterates over the smallest source. Scores are also summed in
    /// this order, which affects floating-point rounding.
    /// </summary>
    private static ScoredSource[] OrderBySize(AlgebraRequest request) => [.. request.Sources.OrderBy(source => source.Count)];

    /// <summary>Aggregates a member's scores across all sources. Returns false if any source doesn't contain the member.</summary>
    private static bool TryCombine(
        ScoredSource[] sources, Aggregate aggregate, ReadOnlySpan<byte> member, double score, out double combined)
    {
        combined = NaNToZero(Weigh(aggregate, sources[0], score));
        for (var i = 1; i < sources.Length; i++)
        {
            if (!sources[i].TryGetScore(member, out var other))
            {
                return false;
            }

            combined = Combine(aggregate, combined, Weigh(aggregate, sources[i], other));
        }

        return true;
    }

    private static double Weigh(Aggregate aggregate, in ScoredSource source, double score) =>
        aggregate == Aggregate.Count ? source.Weight : source.Weight * score;

    private static double Combine(Aggregate aggregate, double score, double other) => aggregate switch
    {
        Aggregate.Sum or Aggregate.Count => NaNToZero(score + other),
        Aggregate.Min => other < score ? other : score,
        _ => other > score ? other : score,
    };

    /// <summary>Converts NaN to 0. NaN results from multiplying infinity by 0 or from adding opposite infinities.</summary>
    private static double NaNToZero(double number) => double.IsNaN(number) ? 0 : number;
}
