using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Commands.Streams;

/// <summary>XREAD: what has come to streams since. https://redis.io/docs/latest/commands/xread/</summary>
internal static class ReadCommands
{
    /// <summary>The ids of so many streams are held without an array.</summary>
    public const int StreamsOnStack = 8;

    private static readonly KeySpecification Keys = KeysAfter(searchFrom: 1);

    public static IEnumerable<Command> Rows { get; } =
    [
        new("xread", -4, CommandFlags.ReadOnly | CommandFlags.Blocking, Keys, Read)
        {
            Summary = "Get the entries of streams that come after given ids, or wait for them", Since = "5.0.0",
            Complexity = "O(N) of the entries answered",
            Arguments = "[COUNT count:integer] [BLOCK milliseconds:integer] STREAMS (key... id...)",
        },
    ];

    /// <summary>Half of what follows the word STREAMS.</summary>
    public static KeySpecification KeysAfter(int searchFrom)
    {
        var range = KeyRange.After("STREAMS", searchFrom, last: -1) with { Limit = 2, Use = KeyUse.ReadOnly | KeyUse.Access };

        // A group or a consumer may be called STREAMS too.
        return new(range)
        {
            Finder = (in request, found) => (range with { SearchFrom = ReadOptions.PositionOfStreams(request) }).TryFind(request, found),
        };
    }

    /// <summary>Answers how many streams follow.</summary>
    public static void BeginStreams(RespWriter reply, int count)
    {
        if (reply.Version == RespVersion.Resp3)
        {
            reply.WriteMapHeader(count);
        }
        else
        {
            reply.WriteArrayHeader(count);
        }
    }

    /// <summary>Answers the key of a stream, whose entries follow.</summary>
    public static void BeginStream(RespWriter reply, ReadOnlySpan<byte> key)
    {
        if (reply.Version != RespVersion.Resp3)
        {
            reply.WriteArrayHeader(2);
        }

        reply.WriteBulkString(key);
    }

    private static void Read(CommandContext context)
    {
        if (!ReadOptions.TryRead(context, isOfGroup: false, out var options))
        {
            return;
        }

        Span<StreamId> ids = options.KeyCount <= StreamsOnStack ? stackalloc StreamId[StreamsOnStack] : new StreamId[options.KeyCount];
        ids = ids[..options.KeyCount];
        if (!TryReadIds(context, options, ids))
        {
            return;
        }

        var ready = 0;
        for (var i = 0; i < options.KeyCount; i++)
        {
            // It counts as read once more, as in Redis.
            context.Database.Peek(context[options.FirstKey + i]);
            ready += Find(context, context[options.FirstKey + i], ids[i]) is null ? 0 : 1;
        }

        if (ready == 0)
        {
            Wait(context, options, ids);
            return;
        }

        BeginStreams(context.Reply, ready);
        for (var i = 0; i < options.KeyCount; i++)
        {
            var key = context[options.FirstKey + i];
            if (Find(context, key, ids[i]) is { } stream && ids[i].TryNext(out var first))
            {
                BeginStream(context.Reply, key);
                StreamReplies.AnswerEntries(context, stream.Walk(first, StreamId.Last), options.Count);
            }
        }
    }

    /// <summary>
    /// The stream of a key where it has entries after an id; a client that has waited gets those of the key that became ready.
    /// </summary>
    private static StreamValue? Find(CommandContext context, ReadOnlySpan<byte> key, StreamId last)
    {
        if (context.ReadyKey is { } ready && !key.SequenceEqual(ready))
        {
            return null;
        }

        var entry = context.Database.Inspect(key);
        return !entry.IsNone && StreamReplies.Of(context, entry) is var stream && stream.LastPresentId() > last ? stream : null;
    }

    /// <summary>Reads the ids, of which <c>$</c> is the last of the stream and <c>+</c> is the one before its last entry.</summary>
    private static bool TryReadIds(CommandContext context, ReadOptions options, Span<StreamId> ids)
    {
        for (var i = 0; i < ids.Length; i++)
        {
            var id = context[options.FirstKey + options.KeyCount + i];
            if (!StreamReplies.TryFind(context, context[options.FirstKey + i], out var stream))
            {
                return false;
            }

            if (id is [(byte)'$'])
            {
                ids[i] = stream?.LastId ?? StreamId.Zero;
            }
            else if (id is [(byte)'+'])
            {
                ids[i] = stream is { Length: > 0 } && stream.LastPresentId().TryPrevious(out var before) ? before : StreamId.Zero;
            }
            else if (id is [(byte)'>'])
            {
                context.Fail("ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."u8);
                return false;
            }
            else if (!StreamIds.TryRead(context, options.FirstKey + options.KeyCount + i, out ids[i]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Makes the client wait, if it wants to, for what comes after the ids of now.</summary>
    private static void Wait(CommandContext context, ReadOptions options, ReadOnlySpan<StreamId> ids)
    {
        if (options.Deadline is not { } deadline)
        {
            context.Reply.WriteNullArray();
            return;
        }

        var request = new RespRequestBuilder();
        for (var i = 0; i < context.Count - ids.Length; i++)
        {
            request.Add(context[i]);
        }

        Span<byte> text = stackalloc byte[StreamId.MaxTextBytes];
        foreach (var id in ids)
        {
            request.Add(id.Text(text));
        }

        context.Block(DataType.Stream, options.FirstKey, options.KeyCount, deadline, request.Request);
    }
}
