using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>The filter arguments of XPENDING: <c>[IDLE milliseconds] start end count [consumer]</c>.</summary>
internal readonly struct PendingRange
{
    private const int FirstOption = 3;

    public StreamId First { get; private init; }

    public StreamId Last { get; private init; }

    /// <summary>The maximum number of entries to return.</summary>
    public long Count { get; private init; }

    /// <summary>The minimum idle time of the entries to return, in milliseconds.</summary>
    public long MinIdle { get; private init; }

    /// <summary>The argument index of the consumer name, or 0 to include the entries of all consumers.</summary>
    public int ConsumerIndex { get; private init; }

    /// <summary>Parses the filter arguments, or replies with an error.</summary>
    public static bool TryRead(CommandContext context, out PendingRange range)
    {
        range = default;
        if (context.Count is < 6 or > 9)
        {
            context.Fail(Errors.Syntax);
            return false;
        }

        long idle = 0;
        var start = FirstOption;
        if (context.Is(FirstOption, "IDLE"u8))
        {
            if (!context.TryReadInteger(FirstOption + 1, out idle))
            {
                return false;
            }

            if (context.Count < 8)
            {
                context.Fail(Errors.Syntax);
                return false;
            }

            start += 2;
        }

        var last = StreamId.Last;
        if (!context.TryReadInteger(start + 2, out var count)
            || !StreamIds.TryReadFirst(context, start, out var first)
            || !StreamIds.TryReadLast(context, start + 1, out last))
        {
            return false;
        }

        range = new PendingRange
        {
            First = first, Last = last, Count = count, MinIdle = idle, ConsumerIndex = start + 3 < context.Count ? start + 3 : 0,
        };
        return true;
    }
}
