using RaftNode.Store.Packed;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Writes the commands that recreate a stream, including its consumer groups and idempotent producers.</summary>
/// <remarks>As in Redis, the pending IDs of deleted entries and the producer counters are not preserved.</remarks>
internal static class StreamRewriter
{
    public static void Write(ICommandWriter requests, ReadOnlySpan<byte> key, StreamValue stream)
    {
        if (stream.Length == 0)
        {
            // Create an empty stream by adding an entry and trimming it in the same command.
            Write(requests, "XADD"u8, key, 5);
            requests.Write("MAXLEN"u8);
            requests.Write(0);
            requests.Write("0-1"u8);
            requests.Write("x"u8);
            requests.Write("y"u8);
        }

        for (var cursor = stream.CreateCursor(); cursor.MoveNext();)
        {
            WriteEntry(requests, key, ref cursor);
        }

        // XSETID can set the last ID below the maximum deleted ID, but only in a separate command.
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
            WriteReleased(requests, key, group);
        }

        if (stream.Producers is { } producers)
        {
            WriteProducers(requests, key, producers);
        }
    }

    private static void WriteReleased(ICommandWriter requests, ReadOnlySpan<byte> key, StreamGroup group)
    {
        foreach (var entry in group.Released)
        {
            Write(requests, "XNACK"u8, key, 8);
            requests.Write(group.Name);
            requests.Write("FAIL"u8);
            requests.Write("IDS"u8);
            requests.Write(1);
            Write(requests, entry.Id);
            requests.Write("RETRYCOUNT"u8);
            requests.Write(Math.Max(0, entry.Deliveries));
            requests.Write("FORCE"u8);
        }
    }

    private static void WriteProducers(ICommandWriter requests, ReadOnlySpan<byte> key, StreamProducers producers)
    {
        Write(requests, "XCFGSET"u8, key, 4);
        requests.Write("IDMP-DURATION"u8);
        requests.Write(producers.Limits.Seconds);
        requests.Write("IDMP-MAXSIZE"u8);
        requests.Write(producers.Limits.Size);
        foreach (var record in producers.All)
        {
            Write(requests, "XIDMPRECORD"u8, key, 3);
            requests.Write(record.Producer);
            requests.Write(record.Message);
            Write(requests, record.Id);
        }
    }

    private static void WriteEntry(ICommandWriter requests, ReadOnlySpan<byte> key, ref StreamCursor cursor)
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

    private static void WriteGroup(ICommandWriter requests, ReadOnlySpan<byte> key, StreamGroup group)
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
        ICommandWriter requests, ReadOnlySpan<byte> key, StreamGroup group, StreamConsumer consumer, PendingEntry entry)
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

    private static void Write(ICommandWriter requests, StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextBytes];
        requests.Write(id.Text(text));
    }

    /// <summary>Begins a command with its name and key. The caller then writes the specified number of additional arguments.</summary>
    private static void Write(ICommandWriter requests, ReadOnlySpan<byte> command, ReadOnlySpan<byte> key, int argumentCount)
    {
        requests.Begin(2 + argumentCount);
        requests.Write(command);
        requests.Write(key);
    }
}
