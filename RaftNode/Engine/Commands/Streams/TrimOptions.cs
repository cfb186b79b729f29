using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// The parsed options of XADD and XTRIM: <c>[NOMKSTREAM] [policy] [IDMPAUTO producer | IDMP producer message] [MAXLEN | MINID [= | ~]
/// threshold [LIMIT count]] [id]</c>.
/// </summary>
internal struct TrimOptions
{
    /// <summary>The default LIMIT for an approximate trim when <c>stream-node-max-entries</c> is unlimited.</summary>
    private const long DefaultLimit = 10_000;

    /// <summary>The upper bound on the default LIMIT, which keeps an approximate trim from running too long.</summary>
    private const long MaxDefaultLimit = 1_000_000;

    /// <summary>The number of stream nodes that an approximate trim can remove if the request has no LIMIT.</summary>
    private const int DefaultLimitNodes = 100;

    /// <summary>The trim to perform, or null if the request doesn't trim.</summary>
    public StreamTrim? Trim { get; private set; }

    /// <summary>Whether to create the stream if it doesn't exist. False if NOMKSTREAM was specified.</summary>
    public bool MayCreate { get; private set; }

    /// <summary>The argument index of the entry ID, which precedes the fields.</summary>
    public int IdIndex { get; private set; }

    /// <summary>
    /// The explicit entry ID, or null if the ID is generated. If <see cref="HasSequence"/> is false, only the timestamp part was specified.
    /// </summary>
    public StreamId? Id { get; private set; }

    public bool HasSequence { get; private set; }

    /// <summary>The reference policy for trimmed entries, or null if the request doesn't specify one.</summary>
    public ReferencePolicy? Policy { get; private set; }

    /// <summary>The argument index of the producer ID, or 0 if the request has none.</summary>
    public int ProducerIndex { get; private set; }

    /// <summary>
    /// Whether the idempotent ID is computed from the entry's fields (IDMPAUTO). Otherwise, it is the argument after the producer ID.
    /// </summary>
    public bool ComputesMessageId { get; private set; }

    /// <summary>Whether the request uses an option that Redis 7.0 doesn't support.</summary>
    public readonly bool IsExtended => Policy is not null || ProducerIndex > 0;

    /// <summary>Parses the options, or replies with an error.</summary>
    public static bool TryRead(CommandContext context, bool isAdd, out TrimOptions options)
    {
        options = new TrimOptions { MayCreate = true };
        long? limit = null;
        var index = 2;
        for (; index < context.Count; index++)
        {
            var hasMore = index + 1 < context.Count;
            if (isAdd && context[index] is [(byte)'*'])
            {
                break;
            }

            if (hasMore && (context.Is(index, "MAXLEN"u8) || context.Is(index, "MINID"u8)))
            {
                if (!options.TryReadThreshold(context, ref index))
                {
                    return false;
                }
            }
            else if (hasMore && context.Is(index, "LIMIT"u8))
            {
                if (!context.TryReadInteger(++index, out var read))
                {
                    return false;
                }

                if (read < 0)
                {
                    context.Fail("ERR The LIMIT argument must be >= 0."u8);
                    return false;
                }

                limit = read;
            }
            else if (isAdd && context.Is(index, "NOMKSTREAM"u8))
            {
                options.MayCreate = false;
            }
            else if (options.Policy is null && ReferencePolicies.Parse(context, index) is { } policy)
            {
                options.Policy = policy;
            }
            else if (isAdd && hasMore && (context.Is(index, "IDMPAUTO"u8) || (context.Is(index, "IDMP"u8) && index + 2 < context.Count)))
            {
                if (!options.TryReadProducer(context, ref index))
                {
                    return false;
                }
            }
            else if (isAdd)
            {
                if (!options.TryReadId(context, index))
                {
                    return false;
                }

                break;
            }
            else
            {
                context.Fail(Errors.Syntax);
                return false;
            }
        }

        options.IdIndex = index;
        return options.TrySetLimit(context, isAdd, limit);
    }

    /// <summary>Parses a MAXLEN or MINID option and advances the index to its last argument, or replies with an error.</summary>
    private bool TryReadThreshold(CommandContext context, ref int index)
    {
        if (Trim is not null)
        {
            context.Fail("ERR syntax error, MAXLEN and MINID options at the same time are not compatible"u8);
            return false;
        }

        var isLength = context.Is(index, "MAXLEN"u8);
        var hasOperator = index + 2 < context.Count && context[index + 1] is [(byte)'~'] or [(byte)'='];
        var isApproximate = hasOperator && context[index + 1][0] == (byte)'~';
        index += hasOperator ? 2 : 1;
        long length = 0;
        var id = StreamId.Zero;
        if (isLength ? !context.TryReadInteger(index, out length) : !StreamIds.TryRead(context, index, out id))
        {
            return false;
        }

        if (length < 0)
        {
            context.Fail("ERR The MAXLEN argument must be >= 0."u8);
            return false;
        }

        Trim = new StreamTrim(isLength ? length : null, id, isApproximate, Limit: 0);
        return true;
    }

    private bool TryReadId(CommandContext context, int index)
    {
        var text = context[index];
        HasSequence = !text.EndsWith("-*"u8);
        if (!StreamIds.TryParse(HasSequence ? text : text[..^2], 0, out var id))
        {
            context.Fail(StreamIds.Invalid);
            return false;
        }

        if (ProducerIndex > 0 && !context.State.IsReplaying)
        {
            context.Fail("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs"u8);
            return false;
        }

        Id = id;
        return true;
    }

    /// <summary>Parses IDMP or IDMPAUTO and moves the index to its last argument, or replies with an error.</summary>
    private bool TryReadProducer(CommandContext context, ref int index)
    {
        ComputesMessageId = context.Is(index, "IDMPAUTO"u8);
        var error = ProducerIndex > 0 ? "IDMP/IDMPAUTO specified multiple times"
            : context[index + 1].IsEmpty ? $"{(ComputesMessageId ? "IDMPAUTO" : "IDMP")} requires a non-empty producer ID"
            : !ComputesMessageId && context[index + 2].IsEmpty ? "IDMP requires a non-empty idempotent ID"
            : null;
        if (error is not null)
        {
            context.Fail($"ERR syntax error, {error}");
        }

        ProducerIndex = index + 1;
        index += ComputesMessageId ? 1 : 2;
        return error is null;
    }

    private bool TrySetLimit(CommandContext context, bool isAdd, long? limit)
    {
        if (Trim is not { } trim)
        {
            if (limit > 0 || !isAdd)
            {
                context.Fail(limit > 0
                    ? "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"u8
                    : "ERR syntax error, XTRIM must be called with a trimming strategy"u8);
                return false;
            }

            return true;
        }

        if (context.State.IsReplaying)
        {
            // Ignore LIMIT during replay. Redis rewrites an approximate trim as an exact trim in its log but keeps the LIMIT argument.
            return true;
        }

        if (limit is not null && !trim.IsApproximate)
        {
            context.Fail("ERR syntax error, LIMIT cannot be used without the special ~ option"u8);
            return false;
        }

        Trim = trim with { Limit = trim.IsApproximate ? limit ?? GetDefaultLimit(context.Settings.StreamNodeMaxEntries) : 0 };
        return true;
    }

    private static long GetDefaultLimit(long nodeEntries) =>
        nodeEntries <= 0
            ? DefaultLimit
            : nodeEntries > MaxDefaultLimit / DefaultLimitNodes ? MaxDefaultLimit : DefaultLimitNodes * nodeEntries;
}
