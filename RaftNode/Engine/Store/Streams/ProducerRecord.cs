using System.Buffers.Binary;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Streams;

/// <summary>Maps a producer's idempotent ID to the stream entry that was added for it.</summary>
/// <remarks>
/// The layout is <c>entry ID (16), length (4), idempotent ID, length (4), producer, order (8)</c>, which keeps both sort keys contiguous.
/// </remarks>
internal readonly record struct ProducerRecord(Address Block)
{
    private const int MessagePlace = StreamId.ByteCount;

    public StreamId Id => StreamId.Read(Block.Span(StreamId.ByteCount));

    /// <summary>Gets the idempotent ID that the producer sent.</summary>
    public ReadOnlySpan<byte> Message => Block.Span(ProducerPlace)[(MessagePlace + sizeof(int))..];

    public ReadOnlySpan<byte> Producer => Block.Span(OrderPlace)[(ProducerPlace + sizeof(int))..];

    /// <summary>Gets the lookup key, which consists of the idempotent ID and the producer and is unique within a stream.</summary>
    public ReadOnlySpan<byte> NameKey => Block.Span(OrderPlace)[MessagePlace..];

    /// <summary>Gets the sort key that groups records by producer, oldest first.</summary>
    public ReadOnlySpan<byte> ProducerKey => Block.Span(ByteCount)[ProducerPlace..];

    /// <summary>Gets or sets the record's insertion sequence number.</summary>
    public ulong Order
    {
        get => BinaryPrimitives.ReadUInt64BigEndian(Block.Span(ByteCount)[OrderPlace..]);
        set => BinaryPrimitives.WriteUInt64BigEndian(Block.Span(ByteCount)[OrderPlace..], value);
    }

    public int ByteCount => OrderPlace + sizeof(ulong);

    private int ProducerPlace => After(MessagePlace);

    private int OrderPlace => After(ProducerPlace);

    public static ProducerRecord Create(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> message, StreamId id)
    {
        var length = MessagePlace + (2 * sizeof(int)) + message.Length + producer.Length + sizeof(ulong);
        var block = Heap.Allocate(length);
        id.Write(block.Span(length));
        Write(Write(block.Span(length)[MessagePlace..], message), producer).Clear();
        return new ProducerRecord(block);
    }

    public void Free() => Heap.Free(Block, ByteCount);

    private static Span<byte> Write(Span<byte> target, ReadOnlySpan<byte> text)
    {
        BinaryPrimitives.WriteInt32BigEndian(target, text.Length);
        text.CopyTo(target[sizeof(int)..]);
        return target[(sizeof(int) + text.Length)..];
    }

    private int After(int place) => place + sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(Block.Span(place + sizeof(int))[place..]);
}
