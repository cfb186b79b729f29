using System.Buffers.Binary;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Streams;

/// <summary>Represents a stream entry that has been delivered but not acknowledged.</summary>
/// <remarks>
/// The layout is <c>order (4), id (16), owner (4), delivered at (8), deliveries (8)</c>. After the entry is added to a group, modify it
/// through <see cref="StreamGroup.Deliver"/> so that the group's watcher is notified.
/// </remarks>
internal readonly record struct PendingEntry(Address Block)
{
    /// <summary>The <see cref="Owner"/> value of an entry that has been released by <c>XNACK</c>.</summary>
    public const int Released = -1;

    private const int IdOffset = sizeof(uint);
    private const int OwnerOffset = IdOffset + StreamId.ByteCount;
    private const int TimeOffset = OwnerOffset + sizeof(int);
    private const int CountOffset = TimeOffset + sizeof(long);
    private const int ByteCount = CountOffset + sizeof(long);

    public static long MemoryUsage => Heap.GetFootprint(ByteCount);

    public bool IsNone => Block.IsNone;

    public StreamId Id => StreamId.Read(IdBytes);

    /// <summary>Gets the entry ID in the big-endian binary form that RDB files use.</summary>
    public ReadOnlySpan<byte> IdBytes => Block.Span(OwnerOffset)[IdOffset..];

    /// <summary>
    /// Gets or sets the sequence number that orders released entries and breaks ties between entries delivered in the same millisecond.
    /// </summary>
    public uint Order
    {
        get => BinaryPrimitives.ReadUInt32BigEndian(OrderKey);
        set => BinaryPrimitives.WriteUInt32BigEndian(Block.Span(IdOffset), value);
    }

    /// <summary>Gets a unique sort key that consists of <see cref="Order"/> followed by the entry ID.</summary>
    public ReadOnlySpan<byte> OrderKey => Block.Span(OwnerOffset);

    public bool IsReleased => Owner == Released;

    /// <summary>Gets a reference to the time of the last delivery, in Unix milliseconds.</summary>
    public ref long DeliveredAt => ref Block.Field<long>(TimeOffset);

    /// <summary>Gets a reference to the number of times that the entry has been delivered.</summary>
    public ref long Deliveries => ref Block.Field<long>(CountOffset);

    /// <summary>
    /// Gets a reference to the number of the consumer that owns the entry. The value is <see cref="Released"/> for a released entry and 0
    /// for a new, unassigned entry.
    /// </summary>
    public ref int Owner => ref Block.Field<int>(OwnerOffset);

    public static PendingEntry Create(StreamId id)
    {
        var block = Heap.Allocate(ByteCount);
        block.Span(ByteCount).Clear();
        id.Write(block.Span(OwnerOffset)[IdOffset..]);
        return new PendingEntry(block);
    }

    /// <summary>
    /// Returns the delivery count after additional deliveries. The count saturates at <see cref="long.MaxValue"/>, which <c>XNACK FATAL</c>
    /// uses as a marker.
    /// </summary>
    public long DeliveriesAfter(int more) => Math.Min(Deliveries, long.MaxValue - more) + more;

    /// <summary>Returns whether the entry has been idle for at least the given time. Released entries are always considered idle.</summary>
    public bool IsIdle(long milliseconds, long now) => milliseconds <= 0 || IsReleased || now - DeliveredAt >= milliseconds;

    public void Free() => Heap.Free(Block, ByteCount);
}
