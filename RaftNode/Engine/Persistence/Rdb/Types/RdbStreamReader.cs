using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Reads a stream value from RDB data and validates its contents.</summary>
internal sealed class RdbStreamReader(RdbValueReader source, RdbType type)
{
    private readonly RdbReader _reader = source.Reader;
    private readonly StreamValue _stream = new();

    /// <summary>Reads the entire stream value.</summary>
    /// <exception cref="RdbException">The stream value is corrupt or truncated.</exception>
    public StreamValue Read()
    {
        try
        {
            var last = ReadNodes(out var entries);
            ReadMetadata(entries);
            if (last > _stream.LastId)
            {
                throw _reader.Error("A stream has an entry whose ID is greater than the stream's last ID");
            }

            for (var left = _reader.ReadLength(); left > 0; left--)
            {
                ReadGroup();
            }

            if (type >= RdbType.Stream4)
            {
                ReadProducers();
            }

            return _stream;
        }
        catch (RdbException)
        {
            _stream.Free();
            throw;
        }
    }

    /// <summary>Reads the stream's nodes, counts their entries, and returns the ID of the last entry.</summary>
    private StreamId ReadNodes(out long entries)
    {
        entries = 0;
        var last = StreamId.Zero;
        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            var key = _reader.ReadString();
            var id = key.Length == StreamId.ByteCount ? StreamId.Read(key) : throw _reader.Error("A stream node has an invalid ID");
            var listpack = source.ReadListpack();
            var count = _stream.Nodes.Count == 0 || id > _stream.Nodes[_stream.Nodes.Count - 1].Id
                ? StreamNodeValidator.ValidateAndCount(id, listpack, ref last)
                : null;
            if (count is null)
            {
                Listpack.Free(listpack.Block);
                throw _reader.Error("A stream node is corrupt");
            }

            entries += count.Value;
            _stream.Nodes.Add(StreamNode.From(id, listpack));
        }

        return last;
    }

    private void ReadMetadata(long entries)
    {
        // Use the entry count from the validated nodes instead of the stored length. An incorrect stored length survives Redis upgrades.
        var statedLength = ReadCount();
        if (statedLength != entries)
        {
            source.Corrections.Add(LoadCorrections.StreamLength);
        }

        _stream.Length = entries;
        _stream.LastId = ReadId();
        if (type == RdbType.Stream)
        {
            _stream.EntriesAdded = _stream.Length;
            _stream.UpdateFirstId();
            return;
        }

        _stream.FirstId = ReadId();
        _stream.MaxDeletedId = ReadId();
        var added = ReadCount();
        _stream.EntriesAdded = Math.Max(added, entries);
        if (added < Math.Min(statedLength, entries))
        {
            throw _reader.Error("A stream's length exceeds its entries-added counter");
        }
    }

    private void ReadGroup()
    {
        var name = _reader.ReadString().ToArray();
        var last = ReadId();
        var read = type == RdbType.Stream
            ? _stream.GetPosition(last)
            : unchecked((long)_reader.ReadLength()) is >= 0 and var count ? count : null;
        var group = new StreamGroup(name, last, read);
        if (!_stream.Groups.TryAdd(group))
        {
            throw _reader.Error("A stream has a duplicate consumer group");
        }

        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            var id = StreamId.Read(_reader.Read(StreamId.ByteCount));
            if (!group.Pending.Find(id).IsNone)
            {
                throw _reader.Error("A stream consumer group has a duplicate pending entry");
            }

            var entry = group.AddPending(id);
            entry.DeliveredAt = _reader.ReadInt64();
            entry.Deliveries = unchecked((long)_reader.ReadLength());
        }

        var owned = 0;
        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            owned += ReadConsumer(group);
        }

        for (var left = type >= RdbType.Stream5 ? _reader.ReadLength() : 0; left > 0; left--)
        {
            var entry = ReadUnowned(group);
            group.Release(entry, entry.Deliveries);
            owned++;
        }

        if (owned != group.Pending.Count)
        {
            throw _reader.Error("A pending stream entry has no consumer");
        }
    }

    /// <summary>Reads a consumer and returns the number of its pending entries.</summary>
    private int ReadConsumer(StreamGroup group)
    {
        var name = _reader.ReadString().ToArray();
        var consumer = group.TryAddConsumer(name, _reader.ReadInt64()) ?? throw _reader.Error("A stream group has a duplicate consumer");
        consumer.ActiveAt = type >= RdbType.Stream3 ? _reader.ReadInt64() : consumer.SeenAt;
        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            var entry = ReadUnowned(group);
            group.Deliver(entry, consumer, entry.DeliveredAt, entry.Deliveries);
        }

        return consumer.Pending.Count;
    }

    private PendingEntry ReadUnowned(StreamGroup group)
    {
        var entry = group.Pending.Find(StreamId.Read(_reader.Read(StreamId.ByteCount)));
        return !entry.IsNone && entry.Owner == 0
            ? entry
            : throw _reader.Error("A consumer's pending entry is missing from the group's pending list or belongs to another consumer");
    }

    /// <summary>Reads the stream's idempotent producer state.</summary>
    /// <remarks>
    /// The layout is <c>duration, max size, count, (producer, count, (idempotent ID, entry ID)...)..., IDs added, duplicates</c>.
    /// </remarks>
    private void ReadProducers()
    {
        var limits = new ProducerLimits(ReadCount(), ReadCount());
        if (limits is not { Seconds: >= 1 and <= ProducerLimits.MaxSeconds, Size: >= 1 and <= ProducerLimits.MaxSize })
        {
            throw _reader.Error("The IDMP duration or size of a stream is out of range");
        }

        var producers = _stream.Producers = new StreamProducers(limits);
        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            var producer = _reader.ReadString().ToArray();
            for (var ids = _reader.ReadLength(); ids > 0; ids--)
            {
                var message = _reader.ReadString().ToArray();
                if (producer.Length == 0 || message.Length == 0)
                {
                    throw _reader.Error("A stream has an empty producer ID or idempotent ID");
                }

                producers.Add(producer, message, ReadId());
            }
        }

        (producers.Added, producers.Duplicates) = (ReadCount(), ReadCount());

        // Redis writes producer state for every stream. Drop it if unused, so the stream is saved in a format that older servers can load.
        if (producers is { Count: 0, Added: 0, Duplicates: 0 } && limits == ProducerLimits.Default)
        {
            producers.Free();
            _stream.Producers = null;
        }
    }

    private StreamId ReadId() => new(_reader.ReadLength(), _reader.ReadLength());

    private long ReadCount() => _reader.ReadLength() is <= long.MaxValue and var count
        ? (long)count
        : throw _reader.Error("A stream length or counter is out of range");
}
