using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Streams;

/// <summary>
/// Tracks the idempotent IDs that producers have recently sent to a stream with <c>XADD IDMP</c> or <c>XADD IDMPAUTO</c>.
/// </summary>
/// <remarks>
/// A record expires based on the timestamp in its entry ID. Expired records are ignored until a later <c>XADD</c> frees them, so expiration
/// needs no timer and isn't propagated.
/// </remarks>
internal sealed class StreamProducers(ProducerLimits limits)
{
    private readonly RankTree<NameLayout> _byName = new();
    private readonly RankTree<NameLayout> _byTime = new();
    private readonly RankTree<ProducerLayout> _byProducer = new();
    private long _recordBytes;
    private ulong _lastOrder;

    public ProducerLimits Limits { get; private set; } = limits;

    /// <summary>Gets or sets the total number of idempotent IDs that have been recorded.</summary>
    public long Added { get; set; }

    /// <summary>Gets or sets the total number of duplicates that have been detected.</summary>
    public long Duplicates { get; set; }

    /// <summary>Gets the number of records, including expired records.</summary>
    public int Count => _byName.Count;

    public long MemoryUsage => _recordBytes + _byName.Bytes + _byTime.Bytes + _byProducer.Bytes;

    /// <summary>Gets all records, grouped by producer and ordered from oldest to newest.</summary>
    public IEnumerable<ProducerRecord> All
    {
        get
        {
            for (var cursor = _byProducer.At(0); !cursor.IsEnd; cursor.MoveNext())
            {
                yield return new ProducerRecord(cursor.Block);
            }
        }
    }

    /// <summary>Gets the newest record and the record count of each producer, in the same order as <see cref="All"/>.</summary>
    public IEnumerable<(ProducerRecord Newest, int Count)> Producers
    {
        get
        {
            for (var start = 0; start < Count;)
            {
                var end = GetRank(At(start), byte.MaxValue);
                yield return (At(end - 1), end - start);
                start = end;
            }
        }
    }

    public bool IsLive(StreamId id, long now) => (double)id.Milliseconds > LastExpired(now);

    public int CountLive(long now) => Count - _byTime.CountBelow(LastExpired(now), orEqual: true);

    /// <summary>Returns the stream entry ID that was recorded for an idempotent ID, even if the record has expired.</summary>
    public StreamId? Find(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> message)
    {
        var probe = ProducerRecord.Create(producer, message, default);
        var id = Find(probe)?.Id;
        probe.Free();
        return id;
    }

    /// <summary>
    /// Records an idempotent ID, replacing any existing record for it. If the producer exceeds its limit, its oldest record is removed.
    /// </summary>
    public void Add(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> message, StreamId id)
    {
        var record = ProducerRecord.Create(producer, message, id);
        if (Find(record) is { } old)
        {
            Remove(old);
        }

        record.Order = ++_lastOrder;
        _byName.Add(0, record.Block);
        _byTime.Add(id.Milliseconds, record.Block);
        _byProducer.Add(0, record.Block);
        _recordBytes += Heap.GetFootprint(record.ByteCount);
        Added++;
        var oldest = GetRank(record, 0);
        if (_byProducer.GetRank(0, record.ProducerKey) - oldest >= Limits.Size)
        {
            Remove(At(oldest));
        }
    }

    /// <summary>Frees the records that have expired at the given time.</summary>
    public void Expire(long now)
    {
        while (_byTime.At(0) is { IsEnd: false } first && first.Score <= LastExpired(now))
        {
            Remove(new ProducerRecord(first.Block));
        }
    }

    /// <summary>Changes the limits and, as in Redis, discards all records.</summary>
    public void Reset(ProducerLimits limits)
    {
        Limits = limits;
        while (Count > 0)
        {
            Remove(At(Count - 1));
        }
    }

    public StreamProducers Copy()
    {
        var copy = new StreamProducers(Limits);
        foreach (var record in All)
        {
            copy.Add(record.Producer, record.Message, record.Id);
        }

        (copy.Added, copy.Duplicates) = (Added, Duplicates);
        return copy;
    }

    public void Free()
    {
        foreach (var record in All)
        {
            record.Free();
        }

        _byName.Free();
        _byTime.Free();
        _byProducer.Free();
    }

    private double LastExpired(long now) => now - (Limits.Seconds * TimeSpan.MillisecondsPerSecond);

    private ProducerRecord At(int rank) => new(_byProducer.At(rank).Block);

    /// <summary>
    /// Returns the rank at which a producer's records start or end. Pass 0x00 as <paramref name="orderByte"/> for the start, or 0xFF for
    /// the end.
    /// </summary>
    private int GetRank(ProducerRecord record, byte orderByte)
    {
        var key = record.ProducerKey.ToArray();
        key.AsSpan(^sizeof(ulong)..).Fill(orderByte);
        return _byProducer.GetRank(0, key);
    }

    private ProducerRecord? Find(ProducerRecord probe) =>
        _byName.At(_byName.GetRank(0, probe.NameKey)) is { IsEnd: false } at && NameLayout.GetKey(at.Block).SequenceEqual(probe.NameKey)
            ? new ProducerRecord(at.Block)
            : null;

    private void Remove(ProducerRecord record)
    {
        _byName.Remove(0, record.Block);
        _byTime.Remove(record.Id.Milliseconds, record.Block);
        _byProducer.Remove(0, record.Block);
        _recordBytes -= Heap.GetFootprint(record.ByteCount);
        record.Free();
    }

    private readonly struct NameLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> GetKey(Address block) => new ProducerRecord(block).NameKey;
    }

    private readonly struct ProducerLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> GetKey(Address block) => new ProducerRecord(block).ProducerKey;
    }
}
