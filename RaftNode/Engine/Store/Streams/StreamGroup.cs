using RaftNode.Store.Keys;

namespace RaftNode.Store.Streams;

/// <summary>A consumer group: the consumers that share a stream, and their delivered but unacknowledged entries.</summary>
/// <param name="name">The group's name.</param>
/// <param name="lastId">The last entry that one of them was given.</param>
/// <param name="entriesRead">The number of entries that came up to that one; null if unknown.</param>
internal sealed class StreamGroup(byte[] name, StreamId lastId, long? entriesRead) : INamed, IStoredObject
{
    /// <summary>Stands for an unknown <see cref="EntriesRead"/> in files and requests.</summary>
    public const long UnknownCount = -1;

    /// <summary>The consumers by the numbers that pending entries have of them.</summary>
    private readonly Dictionary<int, StreamConsumer> _numbers = [];
    private int _lastNumber;
    private uint _lastOrder;

    /// <summary>Built on first use, so that groups that use neither XNACK nor XREADGROUP CLAIM don't pay for it.</summary>
    private DeliveryOrder? _byDelivery;

    public byte[] Name { get; } = name;

    public StreamId LastId { get; set; } = lastId;

    public long? EntriesRead { get; set; } = entriesRead;

    public NameTable<StreamConsumer> Consumers { get; } = new();

    /// <summary>The pending entries of all consumers.</summary>
    public PendingEntries Pending { get; } = new();

    /// <summary>The observer of the pending entries, or null.</summary>
    public IPendingWatcher? Watcher { get; set; }

    /// <summary>The number of pending entries that XNACK has released. They have no consumer.</summary>
    public int ReleasedCount { get; private set; }

    /// <summary>The released entries, in order of release.</summary>
    public IEnumerable<PendingEntry> Released => ReleasedCount == 0 ? [] : ByDelivery.Take(ReleasedCount);

    /// <summary>All pending entries: first the released ones, then the others from the longest idle on.</summary>
    public IEnumerable<PendingEntry> ByDelivery => (_byDelivery ??= IndexDeliveries()).All;

    public int Pieces => Pending.Count;

    /// <summary>
    /// Its memory in bytes, that of its consumers included. All pending entries are as long, so that none need be looked at.
    /// </summary>
    public long BytesTaken(long samples) => Name.Length + Pending.BytesTaken + (Pending.Count * PendingEntry.BytesTaken)
        + (_byDelivery?.BytesTaken ?? 0) + Consumers.All.Sum(static consumer => consumer.Name.Length + consumer.Pending.BytesTaken);

    /// <summary>Adds a consumer; null when there is one of that name.</summary>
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

    /// <summary>Returns the consumer that a pending entry belongs to; null for one without an owner.</summary>
    public StreamConsumer? OwnerOf(PendingEntry entry) => _numbers.GetValueOrDefault(entry.Owner);

    /// <summary>Adds a new pending entry without an owner.</summary>
    public PendingEntry AddPending(StreamId id)
    {
        var entry = PendingEntry.Create(id);
        Pending.Add(entry);
        Watcher?.Entered(entry);
        return entry;
    }

    /// <summary>Gives a pending entry to a consumer, which may have it already.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="consumer">The consumer.</param>
    /// <param name="deliveredAt">The time at which it was given away last, in milliseconds of Unix time.</param>
    /// <param name="deliveries">The number of times that it was given away.</param>
    public void Give(PendingEntry entry, StreamConsumer consumer, long deliveredAt, long deliveries) =>
        Assign(entry, consumer, deliveredAt, deliveries, ++_lastOrder);

    /// <summary>Takes a pending entry from its consumer, so that any consumer can claim it immediately.</summary>
    public void Release(PendingEntry entry, long deliveries) => Assign(entry, consumer: null, deliveredAt: 0, deliveries, ++_lastOrder);

    /// <summary>Removes a pending entry.</summary>
    public void Remove(PendingEntry entry)
    {
        Watcher?.Leaving(entry);
        _byDelivery?.Remove(entry);
        ReleasedCount -= entry.IsReleased ? 1 : 0;
        OwnerOf(entry)?.Pending.Remove(entry);
        Pending.Remove(entry);
        entry.Free();
    }

    /// <summary>Removes an ID from the pending entries. Returns false if it wasn't pending.</summary>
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
            var owner = OwnerOf(entry) is { } consumer ? copy.Consumers.Find(consumer.Name) : null;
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
        Watcher?.Leaving(entry);
        _byDelivery?.Remove(entry);
        (entry.DeliveredAt, entry.Deliveries, entry.Order) = (deliveredAt, deliveries, order);
        var owner = consumer?.Number ?? PendingEntry.Released;
        if (entry.Owner != owner)
        {
            ReleasedCount += consumer is null ? 1 : entry.IsReleased ? -1 : 0;
            OwnerOf(entry)?.Pending.Remove(entry);
            entry.Owner = owner;
            consumer?.Pending.Add(entry);
        }

        _byDelivery?.Add(entry);
        Watcher?.Entered(entry);
    }

    private DeliveryOrder IndexDeliveries()
    {
        var index = new DeliveryOrder();
        for (var cursor = Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
        {
            index.Add(new PendingEntry(cursor.Block));
        }

        return index;
    }
}
