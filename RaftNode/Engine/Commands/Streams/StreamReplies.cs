using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Commands.Streams;

/// <summary>Finds a stream for commands of streams, and answers entries.</summary>
internal static class StreamReplies
{
    /// <summary>The number of entries between two checks that the reply is still of use.</summary>
    private const int EntriesBetweenLooks = 1024;

    /// <summary>Finds a stream. Answers the error, and false, when the key holds another type; null when it is not there.</summary>
    public static bool TryFind(CommandContext context, ReadOnlySpan<byte> key, out StreamValue? stream, bool isRead = false)
    {
        var isRight = context.TryFind(key, DataType.Stream, out var entry, isRead);
        stream = isRight && !entry.IsNone ? Of(context, entry) : null;
        return isRight;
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

    /// <summary>Makes a stream under a key that is not there.</summary>
    public static StreamValue Create(CommandContext context, ReadOnlySpan<byte> key)
    {
        var stream = new StreamValue();
        context.Database.SetObject(context.Database.Locate(key), key, DataType.Stream, DataEncoding.Stream, stream);
        return stream;
    }

    /// <summary>Answers entries from the beginning of a walk on.</summary>
    /// <param name="context">The command.</param>
    /// <param name="cursor">The walk, before its first entry.</param>
    /// <param name="most">The most entries that are wanted; 0 for all.</param>
    public static void AnswerEntries(CommandContext context, StreamCursor cursor, long most)
    {
        var count = cursor.MoveNext() ? cursor.CountUpTo(LimitOf(most)) : 0;
        context.Reply.WriteArrayHeader(count);
        for (var i = 0; i < count; i++)
        {
            if (i % EntriesBetweenLooks == EntriesBetweenLooks - 1 && !context.TryContinueReply())
            {
                return;
            }

            WriteEntry(context.Reply, ref cursor);
            cursor.MoveNext();
        }
    }

    /// <summary>Answers the entry of an id, or null where it is not there.</summary>
    public static void AnswerEntry(RespWriter reply, StreamCursor cursor)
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

    /// <summary>A number of entries as clients give it, where 0 is for all.</summary>
    public static int LimitOf(long most) => most is > 0 and < int.MaxValue ? (int)most : int.MaxValue;

    /// <summary>Writes the entry that a walk has come to: its id, and its fields and values by turns.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="cursor">The cursor, positioned on the entry.</param>
    /// <param name="claim">The idle time and the previous delivery count, which XREADGROUP CLAIM appends.</param>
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
