using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// The words of XCLAIM behind the consumer: <c>min-idle-time id... [IDLE ms | TIME unix-time] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID
/// id]</c>.
/// </summary>
internal struct ClaimOptions
{
    private const int IdleIndex = 4;

    /// <summary>The position of the first id in the request.</summary>
    public const int FirstId = 5;

    /// <summary>The least time since an entry's last delivery, in milliseconds.</summary>
    public long LeastIdle { get; private set; }

    public int IdCount { get; private set; }

    /// <summary>The time at which the entries count as given away, in milliseconds of Unix time.</summary>
    public long DeliveredAt { get; private set; }

    /// <summary>The number of times that the entries count as given away; null for once more.</summary>
    public long? Deliveries { get; private set; }

    /// <summary>Whether entries that are not pending are claimed too.</summary>
    public bool TakesNew { get; private set; }

    /// <summary>Whether the ids alone are answered, which is no delivery.</summary>
    public bool AnswersIds { get; private set; }

    /// <summary>The entry that the group was given last, if that is a later one.</summary>
    public StreamId LastId { get; private set; }

    /// <summary>Reads the options, or answers the error.</summary>
    public static bool TryRead(CommandContext context, out ClaimOptions options)
    {
        options = default;
        if (!context.TryReadInteger(IdleIndex, "ERR Invalid min-idle-time argument for XCLAIM"u8, out var idle))
        {
            return false;
        }

        options.LeastIdle = Math.Max(0, idle);
        while (FirstId + options.IdCount < context.Count && StreamIds.TryParse(context[FirstId + options.IdCount], 0, out _))
        {
            options.IdCount++;
        }

        options.DeliveredAt = context.Now;
        for (var i = FirstId + options.IdCount; i < context.Count; i++)
        {
            if (!options.TryReadWord(context, ref i))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryReadWord(CommandContext context, ref int index)
    {
        var hasMore = index + 1 < context.Count;
        if (context.Is(index, "FORCE"u8))
        {
            return TakesNew = true;
        }

        if (context.Is(index, "JUSTID"u8))
        {
            return AnswersIds = true;
        }

        if (hasMore && context.Is(index, "IDLE"u8))
        {
            var isRead = context.TryReadInteger(++index, "ERR Invalid IDLE option argument for XCLAIM"u8, out var idle);
            DeliveredAt = TimeOf(context, unchecked(context.Now - idle));
            return isRead;
        }

        if (hasMore && context.Is(index, "TIME"u8))
        {
            var isRead = context.TryReadInteger(++index, "ERR Invalid TIME option argument for XCLAIM"u8, out var time);
            DeliveredAt = TimeOf(context, time);
            return isRead;
        }

        if (hasMore && context.Is(index, "RETRYCOUNT"u8))
        {
            var isRead = context.TryReadInteger(++index, "ERR Invalid RETRYCOUNT option argument for XCLAIM"u8, out var count);
            Deliveries = count >= 0 ? count : null;
            return isRead;
        }

        if (hasMore && context.Is(index, "LASTID"u8))
        {
            var isRead = StreamIds.TryRead(context, ++index, out var last);
            LastId = last;
            return isRead;
        }

        context.Fail($"ERR Unrecognized XCLAIM option '{Errors.Repeated(context[index])}'");
        return false;
    }

    /// <summary>A time in the future counts as now, since clients may use their own clocks. A time from a log stays unchanged.</summary>
    private static long TimeOf(CommandContext context, long time) =>
        time >= 0 && (time <= context.Now || context.State.IsReplaying) ? time : context.Now;
}
