using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// The parsed XCLAIM arguments that follow the consumer name: <c>min-idle-time id... [IDLE ms | TIME unix-time] [RETRYCOUNT count] [FORCE]
/// [JUSTID] [LASTID id]</c>.
/// </summary>
internal struct ClaimOptions
{
    private const int IdleIndex = 4;

    /// <summary>The argument index of the first ID.</summary>
    public const int FirstId = 5;

    /// <summary>The minimum time, in milliseconds, that an entry must have been idle to be claimed.</summary>
    public long MinIdle { get; private set; }

    public int IdCount { get; private set; }

    /// <summary>The delivery time to record for the claimed entries, in Unix milliseconds.</summary>
    public long DeliveredAt { get; private set; }

    /// <summary>The delivery count to set on the claimed entries (RETRYCOUNT), or null to update the count normally.</summary>
    public long? Deliveries { get; private set; }

    /// <summary>Whether to also claim entries that aren't pending (FORCE).</summary>
    public bool IsForced { get; private set; }

    /// <summary>Whether to return only the IDs, without incrementing the delivery count (JUSTID).</summary>
    public bool IdsOnly { get; private set; }

    /// <summary>The LASTID option. It replaces the group's last delivered ID only if it is greater than that ID.</summary>
    public StreamId LastId { get; private set; }

    /// <summary>Parses the arguments, or replies with an error.</summary>
    public static bool TryRead(CommandContext context, out ClaimOptions options)
    {
        options = default;
        if (!context.TryReadInteger(IdleIndex, "ERR Invalid min-idle-time argument for XCLAIM"u8, out var idle))
        {
            return false;
        }

        options.MinIdle = Math.Max(0, idle);
        while (FirstId + options.IdCount < context.Count && StreamIds.TryParse(context[FirstId + options.IdCount], 0, out _))
        {
            options.IdCount++;
        }

        options.DeliveredAt = context.Now;
        for (var i = FirstId + options.IdCount; i < context.Count; i++)
        {
            if (!options.TryReadOption(context, ref i))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryReadOption(CommandContext context, ref int index)
    {
        var hasMore = index + 1 < context.Count;
        if (context.Is(index, "FORCE"u8))
        {
            return IsForced = true;
        }

        if (context.Is(index, "JUSTID"u8))
        {
            return IdsOnly = true;
        }

        if (hasMore && context.Is(index, "IDLE"u8))
        {
            var isRead = context.TryReadInteger(++index, "ERR Invalid IDLE option argument for XCLAIM"u8, out var idle);
            DeliveredAt = ClampTime(context, unchecked(context.Now - idle));
            return isRead;
        }

        if (hasMore && context.Is(index, "TIME"u8))
        {
            var isRead = context.TryReadInteger(++index, "ERR Invalid TIME option argument for XCLAIM"u8, out var time);
            DeliveredAt = ClampTime(context, time);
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

        context.Fail($"ERR Unrecognized XCLAIM option '{Errors.Quote(context[index])}'");
        return false;
    }

    /// <summary>
    /// Replaces a negative or future delivery time with the current time, because a client's clock may differ from the server's. Future
    /// times are kept during log replay.
    /// </summary>
    private static long ClampTime(CommandContext context, long time) =>
        time >= 0 && (time <= context.Now || context.State.IsReplaying) ? time : context.Now;
}
