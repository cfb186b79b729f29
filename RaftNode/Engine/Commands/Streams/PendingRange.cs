using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Which pending entries XPENDING is to answer: <c>[IDLE milliseconds] start end count [consumer]</c>.</summary>
internal readonly struct PendingRange
{
    private const int FirstWord = 3;

    public StreamId First { get; private init; }

    public StreamId Last { get; private init; }

    /// <summary>The most entries that are wanted.</summary>
    public long Count { get; private init; }

    /// <summary>The least time since the last delivery, in milliseconds.</summary>
    public long LeastIdle { get; private init; }

    /// <summary>The position of the name of the entries' consumer in the request; 0 for the entries of all consumers.</summary>
    public int ConsumerIndex { get; private init; }

    /// <summary>Reads the range, or answers the error.</summary>
    public static bool TryRead(CommandContext context, out PendingRange range)
    {
        range = default;
        if (context.Count is < 6 or > 9)
        {
            context.Fail(Errors.Syntax);
            return false;
        }

        long idle = 0;
        var start = FirstWord;
        if (context.Is(FirstWord, "IDLE"u8))
        {
            if (!context.TryReadInteger(FirstWord + 1, out idle))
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
            First = first, Last = last, Count = count, LeastIdle = idle, ConsumerIndex = start + 3 < context.Count ? start + 3 : 0,
        };
        return true;
    }
}
