using System.Buffers.Binary;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Streams;

/// <summary>Maps a producer's idempotent ID to the stream entry that was added for it.</summary>
/// <remarks>
/// The layout is <c>entry ID (16), length (4), idempotent ID, length (4), producer, order (8)</c>, which keeps both sort keys contiguous.
/// </remarks>
internal readonly record struct ProducerRecord(Address Block)
{
    private const int MessageOffset = StreamId.ByteCount;

    public StreamId Id => StreamId.Read(Block.Span(StreamId.ByteCount));

    /// <summary>Gets the idempotent ID that the producer sent.</summary>
    public ReadOnlySpan<byte> Message => Block.Span(ProducerOffset)[(MessageOffset + sizeof(int))..];

    public ReadOnlySpan<byte> Producer => Block.Span(OrderOffset)[(ProducerOffset + sizeof(int))..];

    /// <summary>Gets the lookup key, which consists of the idempotent ID and the producer and is unique within a stream.</summary>
    public ReadOnlySpan<byte> NameKey => Block.Span(OrderOffset)[MessageOffset..];

    /// <summary>Gets the sort key that groups records by producer, oldest first.</summary>
    public ReadOnlySpan<byte> ProducerKey => Block.Span(ByteCount)[ProducerOffset..];

    /// <summary>Gets or sets the record's insertion sequence number.</summary>
    public ulong Order
    {
        get => BinaryPrimitives.ReadUInt64BigEndian(Block.Span(ByteCount)[OrderOffset..]);
        set => BinaryPrimitives.WriteUInt64BigEndian(Block.Span(ByteCount)[OrderOffset..], value);
    }

    public int ByteCount => OrderOffset + sizeof(ulong);

    private int ProducerOffset => SkipField(MessageOffset);

    private int OrderOffset => SkipField(ProducerOffset);

    public static ProducerRecord Create(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> message, StreamId id)
    {
        var length = MessageOffset + (2 * sizeof(int)) + message.Length + producer.Length + sizeof(ulong);
        var block = Heap.Allocate(length);
        id.Write(block.Span(length));
        Write(Write(block.Span(length)[MessageOffset..], message), producer).Clear();
        return new ProducerRecord(block);
    }

    public void Free() => Heap.Free(Block, ByteCount);

    private static Span<byte> Write(Span<byte> target, ReadOnlySpan<byte> text)
    {
        BinaryPrimitives.WriteInt32BigEndian(target, text.Length);
        text.CopyTo(target[sizeof(int)..]);
        return target[(sizeof(int) + text.Length)..];
    }

    private int SkipField(int offset) =>
        offset + sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(Block.Span(offset + sizeof(int))[offset..]);
}
