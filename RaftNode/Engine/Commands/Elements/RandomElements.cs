using RaftNode.Store.Values;
using RedisLib.Resp;

namespace RaftNode.Commands.Elements;

/// <summary>Writes an element's value (a hash value or a sorted set score) to the reply.</summary>
internal delegate void ValueWriter(RespWriter reply, ReadOnlySpan<byte> value);

/// <summary>Implements HRANDFIELD and ZRANDMEMBER. See https://redis.io/docs/latest/commands/hrandfield/</summary>
internal static class RandomElements
{
    /// <summary>
    /// Replies with one or more random elements. Values are included if the request has the given keyword (WITHVALUES or WITHSCORES).
    /// </summary>
    public static void Reply<TValue>(CommandContext context, ReadOnlySpan<byte> keyword, ValueWriter write)
        where TValue : struct, IElementValue<TValue>
    {
        if (context.Count == 2)
        {
            ReplyOne<TValue>(context);
            return;
        }

        if (!context.TryReadCount(2, out var count))
        {
            return;
        }

        if (context.Count > 4 || (context.Count == 4 && !context.Is(3, keyword)))
        {
            context.Fail(Errors.Syntax);
            return;
        }

        var withValues = context.Count == 4;
        if (withValues && count is < -long.MaxValue / 2 or > long.MaxValue / 2)
        {
            context.Fail(Errors.OutOfRange);
            return;
        }

        if (ElementCommands.TryFind(context, context[1], out TValue? found))
        {
            Reply(context, found, count, withValues ? write : null);
        }
    }

    private static void ReplyOne<TValue>(CommandContext context)
        where TValue : struct, IElementValue<TValue>
    {
        if (!ElementCommands.TryFind(context, context[1], out TValue? found))
        {
            return;
        }

        if (found is { } value)
        {
            value.Pick(context.Random, (name, _) => context.Reply.WriteBulkString(name));
        }
        else
        {
            context.Reply.WriteNull();
        }
    }

    private static void Reply<TValue>(CommandContext context, TValue? found, long count, ValueWriter? write)
        where TValue : struct, IElementValue<TValue>
    {
        if (found is not { } value || count == 0)
        {
            context.Reply.WriteArrayHeader(0);
        }
        else if (count < 0)
        {
            WriteHeader(context, -count, write);
            for (; count < 0 && context.TryContinueReply(); count++)
            {
                value.Pick(context.Random, (name, content) => Write(context, name, content, write));
            }
        }
        else
        {
            var replyCount = (int)Math.Min(count, value.Count);
            WriteHeader(context, replyCount, write);
            value.PickDistinct(context.Random, replyCount, (name, content) => Write(context, name, content, write));
        }
    }

    private static void WriteHeader(CommandContext context, long count, ValueWriter? write) =>
        context.Reply.WriteArrayHeader(
            (int)Math.Min(int.MaxValue, write is not null && context.Client.Version == RespVersion.Resp2 ? 2 * count : count));

    private static void Write(CommandContext context, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, ValueWriter? write)
    {
        if (write is not null && context.Client.Version == RespVersion.Resp3)
        {
            context.Reply.WriteArrayHeader(2);
        }

        context.Reply.WriteBulkString(name);
        write?.Invoke(context.Reply, value);
    }
}
