using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements XREAD, which returns the entries that follow given IDs in one or more streams. See
/// https://redis.io/docs/latest/commands/xread/
/// </summary>
internal static class ReadCommands
{
    /// <summary>The maximum number of stream IDs to allocate on the stack.</summary>
    public const int StreamsOnStack = 8;

    private static readonly KeySpecification Keys = KeysAfter(searchFrom: 1);

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xread", -4, CommandFlags.ReadOnly | CommandFlags.Blocking, Keys, Read)
        {
            Summary = "Read entries after the given IDs from one or more streams, optionally blocking until entries are available",
            Since = "5.0.0",
            Complexity = "O(N) where N is the number of entries returned",
            Arguments = "[COUNT count:integer] [BLOCK milliseconds:integer] STREAMS (key... id...)",
        },
    ];

    /// <summary>
    /// Creates the key specification for XREAD and XREADGROUP. The keys are the first half of the arguments that follow STREAMS.
    /// </summary>
    public static KeySpecification KeysAfter(int searchFrom)
    {
        var range = KeyRange.After("STREAMS", searchFrom, last: -1) with { Limit = 2, Use = KeyUse.ReadOnly | KeyUse.Access };

        // Parse the options to find the STREAMS keyword, because a group or consumer can also be named "STREAMS".
        return new(range)
        {
            Finder = (in request, found) => (range with { SearchFrom = ReadOptions.PositionOfStreams(request) }).TryFind(request, found),
        };
    }

    /// <summary>Writes the reply header for the given number of streams: a map in RESP3, or an array in RESP2.</summary>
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

    /// <summary>Starts one stream's section of the reply by writing its key. The caller then writes the entries.</summary>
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
        if (!ReadOptions.TryRead(context, isGroupRead: false, out var options))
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
            // Count a second keyspace lookup for each stream, as Redis does.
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
                StreamReplies.ReplyEntries(context, stream.CreateCursor(first, StreamId.Last), options.Count);
            }
        }
    }

    /// <summary>
    /// Returns the stream if it has entries after the given ID, or null otherwise. When a blocked request is retried, only the key that
    /// became ready is considered.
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

    /// <summary>
    /// Parses the IDs, or replies with an error. <c>$</c> resolves to the stream's last ID, and <c>+</c> resolves to the ID just before its
    /// last entry.
    /// </summary>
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

    /// <summary>
    /// Blocks the client if BLOCK was specified, or replies with null otherwise. The saved request uses the resolved IDs, so that <c>$</c>
    /// isn't evaluated again on retry.
    /// </summary>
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
