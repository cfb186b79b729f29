namespace RaftNode.Commands.SortedSets;

/// <summary>The parsed options of ZRANGE and related commands. See https://redis.io/docs/latest/commands/zrange/</summary>
/// <param name="Kind">The range type, or null if it can still be set with <c>BYSCORE</c> or <c>BYLEX</c>.</param>
/// <param name="IsReverse">Whether the order is reversed, or null if it can still be set with <c>REV</c>.</param>
internal readonly record struct RangeOptions(RangeKind? Kind, bool? IsReverse)
{
    private const long NoLimit = -1;

    /// <summary>Whether to include scores in the reply (WITHSCORES).</summary>
    public bool WithScores { get; private init; }

    /// <summary>The number of members to skip (the offset of the LIMIT option).</summary>
    public long Offset { get; private init; }

    /// <summary>The maximum number of members to return (the count of the LIMIT option). A negative value means no limit.</summary>
    public long Limit { get; private init; } = NoLimit;

    /// <summary>Parses the options that the command name doesn't already determine, or replies with an error.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="first">The argument index of the first option.</param>
    /// <param name="stores">Whether the command stores its result, in which case WITHSCORES isn't allowed.</param>
    /// <param name="options">The combined options.</param>
    public bool TryRead(CommandContext context, int first, bool stores, out RangeOptions options)
    {
        options = this;
        for (var i = first; i < context.Count; i++)
        {
            if (!stores && context.Is(i, "WITHSCORES"u8))
            {
                options = options with { WithScores = true };
            }
            else if (context.Is(i, "LIMIT"u8) && i + 2 < context.Count)
            {
                if (!context.TryReadInteger(i + 1, out var offset) || !context.TryReadInteger(i + 2, out var limit))
                {
                    return false;
                }

                options = options with { Offset = offset, Limit = limit };
                i += 2;
            }
            else if (options.IsReverse is null && context.Is(i, "REV"u8))
            {
                options = options with { IsReverse = true };
            }
            else if (options.Kind is null && context.Is(i, "BYLEX"u8))
            {
                options = options with { Kind = RangeKind.Member };
            }
            else if (options.Kind is null && context.Is(i, "BYSCORE"u8))
            {
                options = options with { Kind = RangeKind.Score };
            }
            else
            {
                context.Fail(Errors.Syntax);
                return false;
            }
        }

        return options.AreCompatible(context);
    }

    private bool AreCompatible(CommandContext context)
    {
        if (Limit != NoLimit && Kind is null or RangeKind.Rank)
        {
            context.Fail("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX"u8);
        }
        else if (WithScores && Kind == RangeKind.Member)
        {
            context.Fail("ERR syntax error, WITHSCORES not supported in combination with BYLEX"u8);
        }

        return !context.HasFailed;
    }
}
