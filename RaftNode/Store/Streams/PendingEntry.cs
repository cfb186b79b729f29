using RaftNode.Store.Memory;

namespace RaftNode.Store.Streams;

/// <summary>
/// An entry that a consumer was given and has not acknowledged: <c>id (16), delivered at (8), deliveries (8), owner (4)</c>.
/// </summary>
/// <remarks>Once it is in a group, <see cref="StreamGroup.Give"/> changes it and notifies the group's watcher.</remarks>
internal readonly record struct PendingEntry(Address Block)
{
    private const int TimePlace = StreamId.ByteCount;
    private const int CountPlace = TimePlace + sizeof(long);
    private const int OwnerPlace = CountPlace + sizeof(long);
    private const int ByteCount = OwnerPlace + sizeof(int);

    public static long BytesTaken => Heap.Taken(ByteCount);

    public bool IsNone => Block.IsNone;

    public StreamId Id => StreamId.Read(IdBytes);

    /// <summary>The id in the form that files store.</summary>
    public ReadOnlySpan<byte> IdBytes => Block.Span(StreamId.ByteCount);

    /// <summary>The time at which the entry was given away last, in milliseconds of Unix time.</summary>
    public ref long DeliveredAt => ref Block.Field<long>(TimePlace);

    /// <summary>The number of times that the entry was given away.</summary>
    public ref long Deliveries => ref Block.Field<long>(CountPlace);

    /// <summary>The number of its consumer; 0 for none.</summary>
    public ref int Owner => ref Block.Field<int>(OwnerPlace);

    public static PendingEntry Create(StreamId id)
    {
        var block = Heap.Allocate(ByteCount);
        block.Span(ByteCount).Clear();
        id.Write(block.Span(StreamId.ByteCount));
        return new PendingEntry(block);
    }

    /// <summary>The count after more deliveries. The highest count stays: XNACK FATAL marks an entry by it.</summary>
    public long DeliveriesAfter(int more) => Math.Min(Deliveries, long.MaxValue - more) + more;

    public void Free() => Heap.Free(Block, ByteCount);
}
