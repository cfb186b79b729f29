using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Streams.</summary>
internal sealed class StreamDescription : TypeDescription
{
    public override DataType Type => DataType.Stream;

    public override ReadOnlySpan<byte> Name => "stream"u8;

    public override bool CanBeWaitedFor => true;

    public override bool MayBeEmpty => true;

    public override IReadOnlyList<RdbType> FileTypes { get; } =
        [RdbType.Stream, RdbType.Stream2, RdbType.Stream3, RdbType.Stream4, RdbType.Stream5];

    public override RdbType FileTypeOf(Entry entry) => RdbType.Stream2;

    /// <summary>Writes a node, whose number stands before the first one.</summary>
    public static void WriteNode(RdbWriter writer, StreamId id, Listpack entries)
    {
        Span<byte> key = stackalloc byte[StreamId.ByteCount];
        id.Write(key);
        writer.WriteString(key);
        writer.WriteString(entries.Bytes);
    }

    /// <summary>Writes the part between the nodes and the groups.</summary>
    public static void WriteFacts(RdbWriter writer, StreamValue stream)
    {
        writer.WriteLength(stream.Length);
        Write(writer, stream.LastId);
        Write(writer, stream.FirstId);
        Write(writer, stream.MaxDeletedId);
        writer.WriteLength(stream.EntriesAdded);
        writer.WriteLength(stream.Groups.All.Count);
    }

    /// <summary>Writes the part before a group's pending entries. The number of consumers and the consumers follow those.</summary>
    public static void WriteHead(RdbWriter writer, StreamGroup group)
    {
        writer.WriteString(group.Name);
        Write(writer, group.LastId);
        writer.WriteLength(unchecked((ulong)(group.EntriesRead ?? StreamGroup.UnknownCount)));
        writer.WriteLength(group.Pending.Count);
    }

    /// <summary>Writes one of the pending entries of a group, which may come in any order.</summary>
    public static void WritePending(RdbWriter writer, PendingEntry entry)
    {
        writer.Write(entry.IdBytes);
        writer.WriteInt64(entry.DeliveredAt);
        writer.WriteLength(unchecked((ulong)entry.Deliveries));
    }

    /// <summary>Writes the part before a consumer's pending ids.</summary>
    public static void WriteHead(RdbWriter writer, StreamConsumer consumer)
    {
        writer.WriteString(consumer.Name);
        writer.WriteInt64(consumer.SeenAt);
        writer.WriteLength(consumer.Pending.Count);
    }

    public override void Write(RdbWriter writer, Entry entry, ObjectStore objects, Action written)
    {
        var stream = (StreamValue)objects[entry.ObjectNumber];
        writer.WriteLength(stream.Nodes.Count);
        for (var i = 0; i < stream.Nodes.Count; i++)
        {
            WriteNode(writer, stream.Nodes[i].Id, stream.Nodes[i].Listpack);
            written();
        }

        WriteFacts(writer, stream);
        foreach (var group in stream.Groups.All)
        {
            Write(writer, group, written);
        }

        written();
    }

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) =>
        target.SetObject(DataType.Stream, DataEncoding.Stream, new LoadedStream(source, type).Read());

    public override void WriteRequests(IRequestTarget requests, Entry entry, ObjectStore objects) =>
        StreamRequests.Write(requests, entry.Key, (StreamValue)objects[entry.ObjectNumber]);

    public override void AddTo(ValueDigest digest, Entry entry, ObjectStore objects)
    {
        Span<byte> id = stackalloc byte[StreamId.MaxTextBytes];
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var cursor = ((StreamValue)objects[entry.ObjectNumber]).Walk(); cursor.MoveNext();)
        {
            digest.Append(cursor.Id.Text(id, (byte)'.'));
            for (var i = 0; i < cursor.FieldCount; i++)
            {
                cursor.ReadField(out var field, out var value);
                digest.Append(field.Text(scratch));
                digest.Append(value.Text(scratch));
            }
        }
    }

    private static void Write(RdbWriter writer, StreamId id)
    {
        writer.WriteLength(id.Milliseconds);
        writer.WriteLength(id.Sequence);
    }

    private static void Write(RdbWriter writer, StreamGroup group, Action written)
    {
        WriteHead(writer, group);
        for (var cursor = group.Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
        {
            WritePending(writer, new PendingEntry(cursor.Block));
            written();
        }

        writer.WriteLength(group.Consumers.All.Count);
        foreach (var consumer in group.Consumers.All)
        {
            WriteHead(writer, consumer);
            for (var cursor = consumer.Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
            {
                writer.Write(new PendingEntry(cursor.Block).IdBytes);
                written();
            }
        }
    }
}
