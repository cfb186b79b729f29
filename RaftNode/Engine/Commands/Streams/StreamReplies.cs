using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Commands.Streams;

/// <summary>Helpers for stream commands that look up streams and write entries to a reply.</summary>
internal static class StreamReplies
{
    /// <summary>The number of entries to write between checks of the client's output buffer limit.</summary>
    private const int EntriesPerLimitCheck = 1024;

    /// <summary>
    /// Looks up a stream. The stream is null if the key doesn't exist. If the key holds a different type, replies with an error and returns
    /// false.
    /// </summary>
    public static bool TryFind(CommandContext context, ReadOnlySpan<byte> key, out StreamValue? stream, bool isRead = false)
    {
        var isValid = context.TryFind(key, DataType.Stream, out var entry, isRead);
        stream = isValid && !entry.IsNone ? Of(context, entry) : null;
        return isValid;
    }

    /// <summary>Finds a stream that must exist, or replies with an error.</summary>
    public static bool TryFindExisting(CommandContext context, ReadOnlySpan<byte> key, out StreamValue stream)
    {
        if (TryFind(context, key, out var found) && found is null)
        {
            context.Fail(Errors.NoSuchKey);
        }

        stream = found!;
        return found is not null;
    }

    public static StreamValue Of(CommandContext context, Entry entry) => (StreamValue)context.State.Objects[entry.ObjectNumber];

    /// <summary>Creates an empty stream at a key that doesn't exist.</summary>
    public static StreamValue Create(CommandContext context, ReadOnlySpan<byte> key)
    {
        var stream = new StreamValue();
        context.Database.SetObject(context.Database.Locate(key), key, DataType.Stream, DataEncoding.Stream, stream);
        return stream;
    }

    /// <summary>Replies with an array of the entries that a cursor iterates over.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="cursor">A cursor positioned before the first entry.</param>
    /// <param name="limit">The maximum number of entries, or 0 for no limit.</param>
    public static void ReplyEntries(CommandContext context, StreamCursor cursor, long limit)
    {
        var count = cursor.MoveNext() ? cursor.CountUpTo(ToLimit(limit)) : 0;
        context.Reply.WriteArrayHeader(count);
        for (var i = 0; i < count; i++)
        {
            if (i % EntriesPerLimitCheck == EntriesPerLimitCheck - 1 && !context.TryContinueReply())
            {
                return;
            }

            WriteEntry(context.Reply, ref cursor);
            cursor.MoveNext();
        }
    }

    /// <summary>Writes the cursor's next entry, or null if there is none.</summary>
    public static void ReplyEntry(RespWriter reply, StreamCursor cursor)
    {
        if (cursor.MoveNext())
        {
            WriteEntry(reply, ref cursor);
        }
        else
        {
            reply.WriteNull();
        }
    }

    /// <summary>Converts a COUNT argument to an entry limit. A count of 0 means no limit.</summary>
    public static int ToLimit(long limit) => limit is > 0 and < int.MaxValue ? (int)limit : int.MaxValue;

    /// <summary>Writes the cursor's current entry as its ID followed by an array of fields and values.</summary>
    /// <param name="reply">The reply writer.</param>
    /// <param name="cursor">The cursor, positioned on the entry.</param>
    /// <param name="claim">The idle time and previous delivery count, which XREADGROUP CLAIM appends to each entry.</param>
    public static void WriteEntry(RespWriter reply, ref StreamCursor cursor, (long Idle, long Deliveries)? claim = null)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        reply.WriteArrayHeader(claim is null ? 2 : 4);
        reply.WriteStreamId(cursor.Id);
        reply.WriteArrayHeader(2 * cursor.FieldCount);
        for (var i = 0; i < cursor.FieldCount; i++)
        {
            cursor.ReadField(out var field, out var value);
            reply.WriteBulkString(field.Text(scratch));
            reply.WriteBulkString(value.Text(scratch));
        }

        if (claim is var (idle, deliveries))
        {
            reply.WriteInteger(idle);
            reply.WriteInteger(deliveries);
        }
    }
}
