using System.Text;
using RaftNode.Commands.Blocking;
using RedisLib.Resp;

namespace RaftNode.Commands.Streams;

/// <summary>The parsed options of XREAD and XREADGROUP.</summary>
internal struct ReadOptions
{
    /// <summary>
    /// The maximum number of entries per stream to return to an unblocked client that didn't specify COUNT. The limit bounds the reply size
    /// if many entries were added while the client was blocked.
    /// </summary>
    private const int DefaultBlockedCount = 1000;

    /// <summary>The maximum number of entries to return per stream, or 0 for no limit.</summary>
    public long Count { get; private set; }

    /// <summary>The deadline derived from the BLOCK option, or null if the request doesn't block.</summary>
    public long? Deadline { get; private set; }

    /// <summary>The argument index of the group name, or 0 if there is none. The consumer name is the next argument.</summary>
    public int GroupIndex { get; private set; }

    /// <summary>Whether entries are treated as acknowledged as soon as they are delivered (NOACK).</summary>
    public bool IsNoAck { get; private set; }

    /// <summary>The minimum idle time, in milliseconds, of the pending entries to claim. Null if CLAIM wasn't specified.</summary>
    public long? MinIdle { get; private set; }

    /// <summary>The argument index of the first key. The keys are followed by the same number of IDs.</summary>
    public int FirstKey { get; private set; }

    public int KeyCount { get; private set; }

    /// <summary>Parses the options, or replies with an error.</summary>
    public static bool TryRead(CommandContext context, bool isGroupRead, out ReadOptions options)
    {
        options = default;
        for (var i = 1; i < context.Count && options.FirstKey == 0; i++)
        {
            if (!options.TryReadOption(context, isGroupRead, ref i))
            {
                return false;
            }
        }

        if (options.FirstKey == 0)
        {
            context.Fail(Errors.Syntax);
            return false;
        }

        if (isGroupRead && options.GroupIndex == 0)
        {
            context.Fail("ERR Missing GROUP option for XREADGROUP"u8);
            return false;
        }

        if (context.ReadyKey is not null && options.Count == 0)
        {
            options.Count = DefaultBlockedCount;
        }

        return true;
    }

    /// <summary>Returns whether an XREAD or XREADGROUP request has the BLOCK option.</summary>
    public static bool HasBlock(in RespRequest request)
    {
        for (var i = 1; i < request.Count && !Ascii.EqualsIgnoreCase(request[i], "STREAMS"u8); i++)
        {
            if (Ascii.EqualsIgnoreCase(request[i], "BLOCK"u8))
            {
                return true;
            }

            i += Ascii.EqualsIgnoreCase(request[i], "GROUP"u8) ? 2 : Ascii.EqualsIgnoreCase(request[i], "COUNT"u8) ? 1 : 0;
        }

        return false;
    }

    /// <summary>
    /// Returns the argument index of the STREAMS keyword, or an index past the end of the request if the keyword is missing.
    /// </summary>
    public static int PositionOfStreams(in RespRequest request)
    {
        var position = 1;
        while (position < request.Count && !Ascii.EqualsIgnoreCase(request[position], "STREAMS"u8))
        {
            position += Ascii.EqualsIgnoreCase(request[position], "GROUP"u8) ? 3 : 1;
        }

        return position;
    }

    private bool TryReadOption(CommandContext context, bool isGroupRead, ref int index)
    {
        var left = context.Count - index - 1;
        if (left > 0 && context.Is(index, "BLOCK"u8))
        {
            var isRead = BlockingTimeout.TryReadMilliseconds(context, ++index, out var deadline);
            Deadline = deadline;
            return isRead;
        }

        if (left > 0 && context.Is(index, "COUNT"u8))
        {
            var isRead = context.TryReadInteger(++index, out var count);
            Count = Math.Max(0, count);
            return isRead;
        }

        if (left > 0 && context.Is(index, "CLAIM"u8))
        {
            return isGroupRead
                ? TryReadMinIdle(context, ++index)
                : Reject(context, "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead."u8);
        }

        if (left > 0 && context.Is(index, "STREAMS"u8))
        {
            FirstKey = index + 1;
            KeyCount = left / 2;
            return left % 2 == 0
                || Reject(context, "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified."u8);
        }

        if (left > 1 && context.Is(index, "GROUP"u8))
        {
            GroupIndex = index + 1;
            index += 2;
            return isGroupRead || Reject(context, "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead."u8);
        }

        if (context.Is(index, "NOACK"u8))
        {
            IsNoAck = true;
            return isGroupRead || Reject(context, "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead."u8);
        }

        return Reject(context, Errors.Syntax);
    }

    private bool TryReadMinIdle(CommandContext context, int index)
    {
        var isRead = context.TryReadInteger(index, "ERR min-idle-time is not an integer or out of range"u8, out var idle);
        MinIdle = idle;
        return isRead && (idle >= 0 || Reject(context, "ERR min-idle-time must be a positive integer"u8));
    }

    private static bool Reject(CommandContext context, ReadOnlySpan<byte> error)
    {
        context.Fail(error);
        return false;
    }
}
