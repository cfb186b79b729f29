using RaftNode.Store.Keys;

namespace RaftNode.Store.Streams;

/// <summary>A stream: entries in the order of their ids, and the groups that read them.</summary>
internal sealed class StreamValue : IExtendedValue
{
    /// <summary>The number of entries.</summary>
    public long Length { get; set; }

    /// <summary>The id that the last entry was given, whether it is there or not.</summary>
    public StreamId LastId { get; set; }

    /// <summary>The id of the first entry that is there; 0-0 when there is none.</summary>
    public StreamId FirstId { get; set; }

    /// <summary>The highest id that XDEL has removed.</summary>
    public StreamId MaxDeletedId { get; set; }

    /// <summary>The number of entries that the stream has ever had.</summary>
    public long EntriesAdded { get; set; }

    public StreamNodes Nodes { get; } = new();

    /// <summary>The groups by their names.</summary>
    public NameTable<StreamGroup> Groups { get; private init; } = new();

    /// <summary>The state of idempotent producers, or null if the stream has never had any.</summary>
    public StreamProducers? Producers { get; set; }

    public bool HasReleasedEntries => Groups.All.Any(static group => group.ReleasedCount > 0);

    public bool IsExtended => Producers is not null || HasReleasedEntries;

    public int Pieces =>
        (int)Math.Min(int.MaxValue, Nodes.Count + Groups.All.Sum(static group => (long)group.Pending.Count) + (Producers?.Count ?? 0));

    /// <summary>Begins a walk over all entries.</summary>
    public StreamCursor Walk() => Walk(StreamId.Zero, StreamId.Last);

    /// <summary>Begins a walk over the entries of a range, both ends included, or from the last to the first.</summary>
    public StreamCursor Walk(StreamId first, StreamId last, bool isReverse = false) => new(Nodes, first, last, isReverse);

    /// <summary>Whether an entry is there.</summary>
    public bool Has(StreamId id) => Walk(id, id).MoveNext();

    /// <summary>The id of the last entry that is there; 0-0 when there is none.</summary>
    public StreamId LastPresentId()
    {
        var cursor = Walk(StreamId.Zero, StreamId.Last, isReverse: true);
        return cursor.MoveNext() ? cursor.Id : StreamId.Zero;
    }

    /// <summary>Adds an entry; false when it is too long for a node, which has to fit into a file.</summary>
    /// <param name="id">The entry's id, higher than <see cref="LastId"/>.</param>
    /// <param name="fields">The fields and values of the entry.</param>
    /// <param name="settings">The settings for the length of nodes.</param>
    public bool TryAdd<TFields>(StreamId id, in TFields fields, StoreSettings settings)
        where TFields : struct, IFieldSource
    {
        var bytes = 0L;
        for (var i = 0; i < 2 * fields.FieldCount; i++)
        {
            bytes += fields[i].Length;
        }

        if (StreamNode.MostBytesOf(fields.FieldCount, bytes) > settings.MaxPackedBytes)
        {
            return false;
        }

        if (Nodes.Count == 0 || !Nodes[Nodes.Count - 1].HasRoomFor(fields.FieldCount, (int)bytes, settings))
        {
            if (Nodes.Count > 0)
            {
                Nodes.Own(Nodes.Count - 1).Close();
            }

            Nodes.Add(StreamNode.Create(id, fields));
        }

        Nodes.Own(Nodes.Count - 1).Add(id, fields, (int)bytes);
        Length++;
        EntriesAdded = CountOneMore(EntriesAdded);
        LastId = id;
        if (Length == 1)
        {
            FirstId = id;
        }

        return true;
    }

    /// <summary>Removes an entry; answers whether it was there.</summary>
    public bool Delete(StreamId id)
    {
        var cursor = Walk(id, id);
        if (!cursor.MoveNext())
        {
            return false;
        }

        if (Nodes[cursor.Node].Count == 1)
        {
            Nodes.Remove(cursor.Node);
        }
        else
        {
            ref var node = ref Nodes.Own(cursor.Node);
            node.MarkDeleted(cursor.EntryPlace);
            node.CountDeleted(1);
        }

        Length--;
        MaxDeletedId = id > MaxDeletedId ? id : MaxDeletedId;
        if (id == FirstId || Length == 0)
        {
            FindFirst();
        }

        return true;
    }

    /// <summary>Removes entries from the beginning, and answers how many.</summary>
    public long Trim(in StreamTrim trim)
    {
        var removed = 0L;
        while (Nodes.Count > 0 && !(Length <= trim.MaxLength))
        {
            var entries = Nodes[0].Count;
            if (trim.Limit > 0 && removed + entries > trim.Limit)
            {
                break;
            }

            if (!Covers(trim, 0))
            {
                removed += trim.IsRough ? 0 : TrimNode(0, trim, tryRemove: null);
                break;
            }

            Nodes.Remove(0);
            Length -= entries;
            removed += entries;
        }

        if (removed > 0)
        {
            FindFirst();
        }

        return removed;
    }

    /// <summary>Trims entry by entry, even if the trim is approximate. As in Redis, it stops at the first partly covered node.</summary>
    /// <param name="trim">The threshold and the limit.</param>
    /// <param name="last">An ID above which the callback accepts no entry.</param>
    /// <param name="tryRemove">Called for each selected entry. Returns false to keep it.</param>
    /// <returns>The number of entries removed.</returns>
    public long Trim(in StreamTrim trim, StreamId last, Func<StreamId, bool> tryRemove)
    {
        var removed = 0L;
        var goesOn = true;
        for (var number = 0; goesOn && number < Nodes.Count && Nodes[number].Id <= last && !(Length <= trim.MaxLength);)
        {
            if (trim.Limit > 0 && removed + Nodes[number].Count > trim.Limit)
            {
                break;
            }

            var nodes = Nodes.Count;
            goesOn = Covers(trim, number);
            removed += TrimNode(number, trim, tryRemove);
            number += Nodes.Count == nodes ? 1 : 0;
        }

        if (removed > 0)
        {
            FindFirst();
        }

        return removed;
    }

    /// <summary>Whether any group has yet to read or to acknowledge an ID.</summary>
    public bool IsReferenced(StreamId id)
    {
        for (var i = 0; i < Groups.All.Count; i++)
        {
            if (Groups.All[i].LastId < id || !Groups.All[i].Pending.Find(id).IsNone)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns a group's pending entries that XREADGROUP CLAIM takes, in order. It skips deleted entries.</summary>
    public IEnumerable<PendingEntry> Claimable(StreamGroup group, long minIdle, long now) =>
        group.ByDelivery.TakeWhile(entry => minIdle == 0 || now - entry.DeliveredAt >= minIdle).Where(entry => Has(entry.Id));

    /// <summary>The id that the first node has first, deleted or not: what is lower than it was trimmed.</summary>
    public StreamId FirstIdOfNodes() => Nodes.Count > 0 ? Nodes[0].Id : StreamId.Last;

    /// <summary>
    /// Returns the number of entries that had been added when the one of an id was, that one included; null where that is not known any
    /// more.
    /// </summary>
    public long? PositionOf(StreamId id)
    {
        if (EntriesAdded == 0)
        {
            return 0;
        }

        if (id == LastId || (Length == 0 && id < LastId))
        {
            return EntriesAdded;
        }

        // Between two entries, or after some were deleted there, the position is unknown.
        return id > LastId || id > FirstId || (MaxDeletedId != StreamId.Zero && MaxDeletedId >= FirstId)
            ? null
            : EntriesAdded - Length + (id == FirstId ? 1 : 0);
    }

    /// <summary>Whether XDEL has removed entries from an id on that would have come among those that are there.</summary>
    public bool HasGapsFrom(StreamId id) =>
        Length > 0 && MaxDeletedId != StreamId.Zero && FirstId <= MaxDeletedId && id <= MaxDeletedId;

    /// <summary>Returns the number of entries that a group has yet to read; null if unknown.</summary>
    public long? LagOf(StreamGroup group) =>
        EntriesAdded == 0 ? 0
        : group.EntriesRead is { } read && !HasGapsFrom(group.LastId) ? EntriesAdded - read
        : EntriesAdded - PositionOf(group.LastId);

    /// <summary>A group is given an entry: it has read up to there.</summary>
    public void Advance(StreamGroup group, StreamId id)
    {
        if (id > group.LastId)
        {
            group.EntriesRead = group.EntriesRead is { } read && !HasGapsFrom(id) ? CountOneMore(read) : PositionOf(id);
            group.LastId = id;
        }
    }

    public IStoredValue Copy()
    {
        var copy = new StreamValue
        {
            Length = Length,
            LastId = LastId,
            FirstId = FirstId,
            MaxDeletedId = MaxDeletedId,
            EntriesAdded = EntriesAdded,
            Producers = Producers?.Copy(),
        };
        for (var i = 0; i < Nodes.Count; i++)
        {
            copy.Nodes.Add(Nodes[i].Copy());
        }

        foreach (var group in Groups.All)
        {
            copy.Groups.TryAdd(group.Copy());
        }

        return copy;
    }

    public long BytesTaken(long samples)
    {
        var looked = (int)Math.Clamp(samples, Math.Min(1, Nodes.Count), Nodes.Count);
        var bytes = 0L;
        for (var i = 0; i < looked; i++)
        {
            bytes += Nodes[i].BytesTaken;
        }

        return Nodes.BytesTaken + (looked == 0 ? 0 : (long)((double)bytes / looked * Nodes.Count))
            + Groups.All.Sum(group => group.BytesTaken(samples)) + (Producers?.BytesTaken ?? 0);
    }

    public void Free()
    {
        Nodes.Free();
        Producers?.Free();
        foreach (var group in Groups.All)
        {
            group.Free();
        }
    }

    /// <summary>Looks for the first entry that is there, after one has gone.</summary>
    public void FindFirst()
    {
        var cursor = Walk();
        FirstId = cursor.MoveNext() ? cursor.Id : StreamId.Zero;
    }

    /// <summary>The count stops at the maximum, which clients can set. A negative count would be refused when it is replayed.</summary>
    private static long CountOneMore(long count) => count < long.MaxValue ? count + 1 : count;

    /// <summary>Trims the entries of one node that the callback accepts, or all that the threshold selects if it's null.</summary>
    private long TrimNode(int number, in StreamTrim trim, Func<StreamId, bool>? tryRemove)
    {
        ref var node = ref Nodes.Own(number);
        var removed = 0;
        var cursor = Walk(node.Id, StreamId.Last);
        while (cursor.MoveNext() && cursor.Node == number && (trim.MaxLength is { } most ? Length > most : cursor.Id < trim.FirstId))
        {
            if (tryRemove?.Invoke(cursor.Id) != false)
            {
                node.MarkDeleted(cursor.EntryPlace);
                Length--;
                removed++;
            }
        }

        if (removed == node.Count)
        {
            Nodes.Remove(number);
        }
        else if (removed > 0)
        {
            node.CountDeleted(removed);
        }

        return removed;
    }

    /// <summary>Whether the threshold of a trim selects all entries of a node.</summary>
    private bool Covers(in StreamTrim trim, int number) =>
        trim.MaxLength is { } most ? Length - Nodes[number].Count >= most : Nodes[number].LastId < trim.FirstId;
}
