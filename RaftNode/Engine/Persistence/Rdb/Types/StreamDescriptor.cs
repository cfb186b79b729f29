using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for streams.</summary>
internal sealed class StreamDescriptor : DataTypeDescriptor
{
    public override DataType Type => DataType.Stream;

    public override ReadOnlySpan<byte> Name => "stream"u8;

    public override bool SupportsBlocking => true;

    public override bool CanBeEmpty => true;

    public override IReadOnlyList<RdbType> RdbTypes { get; } =
        [RdbType.Stream, RdbType.Stream2, RdbType.Stream3, RdbType.Stream4, RdbType.Stream5];

    public override RdbType GetRdbType(Entry entry, ObjectStore objects, int version) =>
        GetRdbType((StreamValue)objects[entry.ObjectNumber], version);

    /// <summary>
    /// Returns the RDB type to write for a stream in the specified RDB version. The Redis 7.0 type is used unless the stream has idempotent
    /// producers or released entries and the target is Redis 8.6 or later.
    /// </summary>
    /// <remarks>The Redis 7.0 type doesn't store producers, the released state of entries, or the active time of consumers.</remarks>
    public static RdbType GetRdbType(StreamValue stream, int version) =>
        version is < RdbFormat.VersionWithProducers or >= RdbFormat.FirstValkeyVersion ? RdbType.Stream2
        : stream.HasReleasedEntries ? RdbType.Stream5
        : stream.Producers is not null ? RdbType.Stream4
        : RdbType.Stream2;

    /// <summary>Writes one stream node. The caller must write the node count before the first node.</summary>
    public static void WriteNode(RdbWriter writer, StreamId id, Listpack entries)
    {
        Span<byte> key = stackalloc byte[StreamId.ByteCount];
        id.Write(key);
        writer.WriteString(key);
        writer.WriteString(entries.Bytes);
    }

    /// <summary>Writes the stream metadata that follows the nodes, ending with the number of consumer groups.</summary>
    public static void WriteMetadata(RdbWriter writer, StreamValue stream)
    {
        writer.WriteLength(stream.Length);
        Write(writer, stream.LastId);
        Write(writer, stream.FirstId);
        Write(writer, stream.MaxDeletedId);
        writer.WriteLength(stream.EntriesAdded);
        writer.WriteLength(stream.Groups.All.Count);
    }

    /// <summary>
    /// Writes the header of a consumer group. The caller then writes the pending entries, the consumer count, and the consumers.
    /// </summary>
    public static void WriteHeader(RdbWriter writer, StreamGroup group)
    {
        writer.WriteString(group.Name);
        Write(writer, group.LastId);
        writer.WriteLength(unchecked((ulong)(group.EntriesRead ?? StreamGroup.UnknownCount)));
        writer.WriteLength(group.Pending.Count);
    }

    /// <summary>Writes one pending entry of a consumer group. Pending entries can be written in any order.</summary>
    public static void WritePending(RdbWriter writer, PendingEntry entry)
    {
        writer.Write(entry.IdBytes);
        writer.WriteInt64(entry.DeliveredAt);
        writer.WriteLength(unchecked((ulong)entry.Deliveries));
    }

    /// <summary>Writes the header of a consumer, which precedes the IDs of its pending entries.</summary>
    public static void WriteHeader(RdbWriter writer, StreamConsumer consumer, RdbType type)
    {
        writer.WriteString(consumer.Name);
        writer.WriteInt64(consumer.SeenAt);
        if (type >= RdbType.Stream3)
        {
            writer.WriteInt64(consumer.ActiveAt);
        }

        writer.WriteLength(consumer.Pending.Count);
    }

    /// <summary>
    /// Writes the IDs of a consumer group's released entries, if the RDB type supports them. These IDs follow the group's consumers.
    /// </summary>
    public static void WriteTrailer(RdbWriter writer, StreamGroup group, RdbType type, Action written)
    {
        if (type < RdbType.Stream5)
        {
            return;
        }

        writer.WriteLength(group.ReleasedCount);
        foreach (var entry in group.Released)
        {
            writer.Write(entry.IdBytes);
            written();
        }
    }

    /// <summary>
    /// Writes the stream's idempotent producer state, if the RDB type supports it. This state follows the consumer groups.
    /// </summary>
    public static void WriteTrailer(RdbWriter writer, StreamValue stream, RdbType type, Action written)
    {
        if (type < RdbType.Stream4)
        {
            return;
        }

        var producers = stream.Producers;
        var limits = producers?.Limits ?? ProducerLimits.Default;
        writer.WriteLength(limits.Seconds);
        writer.WriteLength(limits.Size);
        writer.WriteLength(producers?.Producers.Count() ?? 0);
        using var records = (producers?.All ?? []).GetEnumerator();
        foreach (var (newest, count) in producers?.Producers ?? [])
        {
            writer.WriteString(newest.Producer);
            writer.WriteLength(count);
            for (var i = 0; i < count && records.MoveNext(); i++)
            {
                writer.WriteString(records.Current.Message);
                Write(writer, records.Current.Id);
                written();
            }
        }

        writer.WriteLength(producers?.Added ?? 0);
        writer.WriteLength(producers?.Duplicates ?? 0);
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

        var type = GetRdbType(stream, writer.Version);
        WriteMetadata(writer, stream);
        foreach (var group in stream.Groups.All)
        {
            Write(writer, group, type, written);
            WriteTrailer(writer, group, type, written);
        }

        WriteTrailer(writer, stream, type, written);
        written();
    }

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) =>
        target.SetObject(DataType.Stream, DataEncoding.Stream, new RdbStreamReader(source, type).Read());

    public override void WriteCommands(ICommandWriter requests, Entry entry, ObjectStore objects) =>
        StreamRewriter.Write(requests, entry.Key, (StreamValue)objects[entry.ObjectNumber]);

    public override void AddToDigest(ValueDigest digest, Entry entry, ObjectStore objects)
    {
        Span<byte> id = stackalloc byte[StreamId.MaxTextBytes];
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var cursor = ((StreamValue)objects[entry.ObjectNumber]).CreateCursor(); cursor.MoveNext();)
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

    private static void Write(RdbWriter writer, StreamGroup group, RdbType type, Action written)
    {
        WriteHeader(writer, group);
        for (var cursor = group.Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
        {
            WritePending(writer, new PendingEntry(cursor.Block));
            written();
        }

        writer.WriteLength(group.Consumers.All.Count);
        foreach (var consumer in group.Consumers.All)
        {
            WriteHeader(writer, consumer, type);
            for (var cursor = consumer.Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
            {
                writer.Write(new PendingEntry(cursor.Block).IdBytes);
                written();
            }
        }
    }
}
