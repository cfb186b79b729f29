using System.Buffers.Binary;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Streams;

/// <summary>
/// A delivered entry that hasn't been acknowledged: <c>order (4), id (16), owner (4), delivered at (8), deliveries (8)</c>.
/// </summary>
/// <remarks>Once it is in a group, <see cref="StreamGroup.Give"/> changes it and notifies the group's watcher.</remarks>
internal readonly record struct PendingEntry(Address Block)
{
    /// <summary>The <see cref="Owner"/> of an entry that XNACK has released.</summary>
    public const int Released = -1;

    private const int IdPlace = sizeof(uint);
    private const int OwnerPlace = IdPlace + StreamId.ByteCount;
    private const int TimePlace = OwnerPlace + sizeof(int);
    private const int CountPlace = TimePlace + sizeof(long);
    private const int ByteCount = CountPlace + sizeof(long);

    public static long BytesTaken => Heap.Taken(ByteCount);

    public bool IsNone => Block.IsNone;

    public StreamId Id => StreamId.Read(IdBytes);

    /// <summary>The id in the form that files store.</summary>
    public ReadOnlySpan<byte> IdBytes => Block.Span(OwnerPlace)[IdPlace..];

    /// <summary>Orders the entries that were delivered in the same millisecond, and the released ones.</summary>
    public uint Order
    {
        get => BinaryPrimitives.ReadUInt32BigEndian(OrderKey);
        set => BinaryPrimitives.WriteUInt32BigEndian(Block.Span(IdPlace), value);
    }

    /// <summary>The <see cref="Order"/> followed by the ID, as a unique sort key.</summary>
    public ReadOnlySpan<byte> OrderKey => Block.Span(OwnerPlace);

    public bool IsReleased => Owner == Released;

    /// <summary>The time at which the entry was given away last, in milliseconds of Unix time.</summary>
    public ref long DeliveredAt => ref Block.Field<long>(TimePlace);

    /// <summary>The number of times that the entry was given away.</summary>
    public ref long Deliveries => ref Block.Field<long>(CountPlace);

    /// <summary>The number of its consumer, <see cref="Released"/>, or 0 until a new entry is assigned.</summary>
    public ref int Owner => ref Block.Field<int>(OwnerPlace);

    public static PendingEntry Create(StreamId id)
    {
        var block = Heap.Allocate(ByteCount);
        block.Span(ByteCount).Clear();
        id.Write(block.Span(OwnerPlace)[IdPlace..]);
        return new PendingEntry(block);
    }

    /// <summary>The count after more deliveries. The highest count stays: XNACK FATAL marks an entry by it.</summary>
    public long DeliveriesAfter(int more) => Math.Min(Deliveries, long.MaxValue - more) + more;

    /// <summary>Whether the entry has been idle for at least this long. A released entry always has.</summary>
    public bool IsIdle(long milliseconds, long now) => milliseconds <= 0 || IsReleased || now - DeliveredAt >= milliseconds;

    public void Free() => Heap.Free(Block, ByteCount);
}
