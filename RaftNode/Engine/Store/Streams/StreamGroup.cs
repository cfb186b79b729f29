using RaftNode.Store.Keys;

namespace RaftNode.Store.Streams;

/// <summary>Represents a stream consumer group, including its consumers and its pending (unacknowledged) entries.</summary>
/// <param name="name">The name of the group.</param>
/// <param name="lastId">The ID of the last entry delivered to the group.</param>
/// <param name="entriesRead">The number of entries added up to and including that ID, or <see langword="null"/> if unknown.</param>
internal sealed class StreamGroup(byte[] name, StreamId lastId, long? entriesRead) : INamed, IStoredObject
{
    /// <summary>The value that represents an unknown <see cref="EntriesRead"/> count in RDB files and commands.</summary>
    public const long UnknownCount = -1;

    /// <summary>Maps the consumer numbers that are stored in pending entries to the consumers.</summary>
    private readonly Dictionary<int, StreamConsumer> _numbers = [];
    private int _lastNumber;
    private uint _lastOrder;

    /// <summary>
    /// The index of pending entries by delivery time. The index is built on first use, so groups that use neither <c>XNACK</c> nor
    /// <c>XREADGROUP CLAIM</c> avoid its cost.
    /// </summary>
    private DeliveryIndex? _byDelivery;

    public byte[] Name { get; } = name;

    public StreamId LastId { get; set; } = lastId;

    public long? EntriesRead { get; set; } = entriesRead;

    public NameTable<StreamConsumer> Consumers { get; } = new();

    /// <summary>Gets all of the group's pending entries, including those released by <c>XNACK</c>, which have no consumer.</summary>
    public PendingEntries Pending { get; } = new();

    /// <summary>Gets or sets the observer of the pending entries, if any.</summary>
    public IPendingWatcher? Watcher { get; set; }

    /// <summary>Gets the number of pending entries that have been released by <c>XNACK</c> and have no consumer.</summary>
    public int ReleasedCount { get; private set; }

    /// <summary>Gets the entries that have been released by <c>XNACK</c>, in the order of their release.</summary>
    public IEnumerable<PendingEntry> Released => ReleasedCount == 0 ? [] : ByDelivery.Take(ReleasedCount);

    /// <summary>Gets all pending entries. Released entries come first, followed by the others in order of decreasing idle time.</summary>
    public IEnumerable<PendingEntry> ByDelivery => (_byDelivery ??= IndexDeliveries()).All;

    public int AllocationCount => Pending.Count;

    /// <summary>
    /// Returns the memory used by the group and its consumers, in bytes. No sampling is needed because all pending entries have the same
    /// size.
    /// </summary>
    public long GetMemoryUsage(long samples) => Name.Length + Pending.MemoryUsage + (Pending.Count * PendingEntry.MemoryUsage)
        + (_byDelivery?.MemoryUsage ?? 0) + Consumers.All.Sum(static consumer => consumer.Name.Length + consumer.Pending.MemoryUsage);

    /// <summary>Adds a consumer and returns it, or returns <see langword="null"/> if a consumer with that name already exists.</summary>
    public StreamConsumer? TryAddConsumer(ReadOnlySpan<byte> name, long seenAt)
    {
        var consumer = new StreamConsumer(name.ToArray(), _lastNumber + 1) { SeenAt = seenAt };
        if (!Consumers.TryAdd(consumer))
        {
            return null;
        }

        _numbers.Add(++_lastNumber, consumer);
        return consumer;
    }

    /// <summary>Removes a consumer and its pending entries.</summary>
    public void Remove(StreamConsumer consumer)
    {
        while (consumer.Pending.From(StreamId.Zero) is { IsEnd: false } cursor)
        {
            Remove(new PendingEntry(cursor.Block));
        }

        consumer.Pending.Free();
        Consumers.Remove(consumer);
        _numbers.Remove(consumer.Number);
    }

    /// <summary>Returns the consumer that owns a pending entry, or <see langword="null"/> if the entry has no owner.</summary>
    public StreamConsumer? GetOwner(PendingEntry entry) => _numbers.GetValueOrDefault(entry.Owner);

    /// <summary>Adds a pending entry that isn't assigned to a consumer yet.</summary>
    public PendingEntry AddPending(StreamId id)
    {
        var entry = PendingEntry.Create(id);
        Pending.Add(entry);
        Watcher?.OnAdded(entry);
        return entry;
    }

    /// <summary>
    /// Assigns a pending entry to a consumer and updates its delivery information. The consumer may already own the entry.
    /// </summary>
    /// <param name="entry">The pending entry.</param>
    /// <param name="consumer">The new owner.</param>
    /// <param name="deliveredAt">The time of the last delivery, in Unix milliseconds.</param>
    /// <param name="deliveries">The delivery count.</param>
    public void Deliver(PendingEntry entry, StreamConsumer consumer, long deliveredAt, long deliveries) =>
        Assign(entry, consumer, deliveredAt, deliveries, ++_lastOrder);

    /// <summary>Releases a pending entry from its consumer so that any consumer can claim it immediately.</summary>
    public void Release(PendingEntry entry, long deliveries) => Assign(entry, consumer: null, deliveredAt: 0, deliveries, ++_lastOrder);

    /// <summary>Removes a pending entry from the group and frees it.</summary>
    public void Remove(PendingEntry entry)
    {
        Watcher?.OnRemoving(entry);
        _byDelivery?.Remove(entry);
        ReleasedCount -= entry.IsReleased ? 1 : 0;
        GetOwner(entry)?.Pending.Remove(entry);
        Pending.Remove(entry);
        entry.Free();
    }

    /// <summary>
    /// Acknowledges an entry by removing it from the pending entries. Returns <see langword="false"/> if the entry wasn't pending.
    /// </summary>
    public bool Acknowledge(StreamId id)
    {
        var entry = Pending.Find(id);
        if (!entry.IsNone)
        {
            Remove(entry);
        }

        return !entry.IsNone;
    }

    public StreamGroup Copy()
    {
        var copy = new StreamGroup(Name, LastId, EntriesRead) { _lastOrder = _lastOrder };
        foreach (var consumer in Consumers.All)
        {
            copy.TryAddConsumer(consumer.Name, consumer.SeenAt)!.ActiveAt = consumer.ActiveAt;
        }

        for (var cursor = Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
        {
            var entry = new PendingEntry(cursor.Block);
            var owner = GetOwner(entry) is { } consumer ? copy.Consumers.Find(consumer.Name) : null;
            copy.Assign(copy.AddPending(entry.Id), owner, entry.DeliveredAt, entry.Deliveries, entry.Order);
        }

        return copy;
    }

    public void Free()
    {
        for (var cursor = Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
        {
            new PendingEntry(cursor.Block).Free();
        }

        Pending.Free();
        _byDelivery?.Free();
        foreach (var consumer in Consumers.All)
        {
            consumer.Pending.Free();
        }
    }

    private void Assign(PendingEntry entry, StreamConsumer? consumer, long deliveredAt, long deliveries, uint order)
    {
        Watcher?.OnRemoving(entry);
        _byDelivery?.Remove(entry);
        (entry.DeliveredAt, entry.Deliveries, entry.Order) = (deliveredAt, deliveries, order);
        var owner = consumer?.Number ?? PendingEntry.Released;
        if (entry.Owner != owner)
        {
            ReleasedCount += consumer is null ? 1 : entry.IsReleased ? -1 : 0;
            GetOwner(entry)?.Pending.Remove(entry);
            entry.Owner = owner;
            consumer?.Pending.Add(entry);
        }

        _byDelivery?.Add(entry);
        Watcher?.OnAdded(entry);
    }

    private DeliveryIndex IndexDeliveries()
    {
        var index = new DeliveryIndex();
        for (var cursor = Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
        {
            index.Add(new PendingEntry(cursor.Block));
        }

        return index;
    }
}
