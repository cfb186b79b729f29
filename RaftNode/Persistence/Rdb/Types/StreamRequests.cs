using RaftNode.Store.Packed;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>The requests that recreate a stream with its groups. Pending ids of deleted entries are lost, as with Redis.</summary>
internal static class StreamRequests
{
    public static void Write(IRequestTarget requests, ReadOnlySpan<byte> key, StreamValue stream)
    {
        if (stream.Length == 0)
        {
            // An entry that is trimmed at once leaves the key.
            Write(requests, "XADD"u8, key, 5);
            requests.Write("MAXLEN"u8);
            requests.Write(0);
            requests.Write("0-1"u8);
            requests.Write("x"u8);
            requests.Write("y"u8);
        }

        for (var cursor = stream.Walk(); cursor.MoveNext();)
        {
            WriteEntry(requests, key, ref cursor);
        }

        // XSETID can set the last id below a deleted one, but not both in one request.
        var isSetBack = stream.LastId < stream.MaxDeletedId;
        Write(requests, "XSETID"u8, key, 5);
        Write(requests, isSetBack ? stream.MaxDeletedId : stream.LastId);
        requests.Write("ENTRIESADDED"u8);
        requests.Write(stream.EntriesAdded);
        requests.Write("MAXDELETEDID"u8);
        Write(requests, stream.MaxDeletedId);
        if (isSetBack)
        {
            Write(requests, "XSETID"u8, key, 1);
            Write(requests, stream.LastId);
        }

        foreach (var group in stream.Groups.All)
        {
            WriteGroup(requests, key, group);
        }
    }

    private static void WriteEntry(IRequestTarget requests, ReadOnlySpan<byte> key, ref StreamCursor cursor)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        Write(requests, "XADD"u8, key, 1 + (2 * cursor.FieldCount));
        Write(requests, cursor.Id);
        for (var i = 0; i < cursor.FieldCount; i++)
        {
            cursor.ReadField(out var field, out var value);
            requests.Write(field.Text(scratch));
            requests.Write(value.Text(scratch));
        }
    }

    private static void WriteGroup(IRequestTarget requests, ReadOnlySpan<byte> key, StreamGroup group)
    {
        requests.Begin(7);
        requests.Write("XGROUP"u8);
        requests.Write("CREATE"u8);
        requests.Write(key);
        requests.Write(group.Name);
        Write(requests, group.LastId);
        requests.Write("ENTRIESREAD"u8);
        requests.Write(group.EntriesRead ?? StreamGroup.UnknownCount);
        foreach (var consumer in group.Consumers.All)
        {
            requests.Begin(5);
            requests.Write("XGROUP"u8);
            requests.Write("CREATECONSUMER"u8);
            requests.Write(key);
            requests.Write(group.Name);
            requests.Write(consumer.Name);
            for (var cursor = consumer.Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
            {
                WriteClaim(requests, key, group, consumer, new PendingEntry(cursor.Block));
            }
        }
    }

    private static void WriteClaim(
        IRequestTarget requests, ReadOnlySpan<byte> key, StreamGroup group, StreamConsumer consumer, PendingEntry entry)
    {
        Write(requests, "XCLAIM"u8, key, 10);
        requests.Write(group.Name);
        requests.Write(consumer.Name);
        requests.Write(0);
        Write(requests, entry.Id);
        requests.Write("TIME"u8);
        requests.Write(entry.DeliveredAt);
        requests.Write("RETRYCOUNT"u8);
        requests.Write(entry.Deliveries);
        requests.Write("JUSTID"u8);
        requests.Write("FORCE"u8);
    }

    private static void Write(IRequestTarget requests, StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextBytes];
        requests.Write(id.Text(text));
    }

    /// <summary>Begins a request about the key with so many words after it.</summary>
    private static void Write(IRequestTarget requests, ReadOnlySpan<byte> command, ReadOnlySpan<byte> key, int words)
    {
        requests.Begin(2 + words);
        requests.Write(command);
        requests.Write(key);
    }
}
