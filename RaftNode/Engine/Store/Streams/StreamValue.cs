using RaftNode.Store.Keys;

namespace RaftNode.Store.Streams;

/// <summary>Represents a Redis stream, including its entries and its consumer groups.</summary>
internal sealed class StreamValue : IExtendedValue
{
    /// <summary>Gets or sets the number of entries in the stream.</summary>
    public long Length { get; set; }

    /// <summary>Gets or sets the last ID that was assigned to an entry, even if that entry has been deleted.</summary>
    public StreamId LastId { get; set; }

    /// <summary>Gets or sets the ID of the first entry, or <c>0-0</c> if the stream is empty.</summary>
    public StreamId FirstId { get; set; }

    /// <summary>Gets or sets the highest ID that has been deleted by <c>XDEL</c>.</summary>
    public StreamId MaxDeletedId { get; set; }

    /// <summary>Gets or sets the total number of entries that have ever been added to the stream.</summary>
    public long EntriesAdded { get; set; }

    public StreamNodes Nodes { get; } = new();

    /// <summary>Gets the consumer groups, sorted by name.</summary>
    public NameTable<StreamGroup> Groups { get; private init; } = new();

    /// <summary>Gets or sets the state of the idempotent producers, or <see langword="null"/> if the stream has never had any.</summary>
    public StreamProducers? Producers { get; set; }

    public bool HasReleasedEntries => Groups.All.Any(static group => group.ReleasedCount > 0);

    public bool IsExtended => Producers is not null || HasReleasedEntries;

    public int AllocationCount =>
        (int)Math.Min(int.MaxValue, Nodes.Count + Groups.All.Sum(static group => (long)group.Pending.Count) + (Producers?.Count ?? 0));

    /// <summary>Returns a cursor over all entries.</summary>
    public StreamCursor CreateCursor() => CreateCursor(StreamId.Zero, StreamId.Last);

    /// <summary>Returns a cursor over the entries in an inclusive range of IDs, optionally in reverse order.</summary>
    public StreamCursor CreateCursor(StreamId first, StreamId last, bool isReverse = false) => new(Nodes, first, last, isReverse);

    /// <summary>Returns whether the stream contains an entry with the given ID.</summary>
    public bool Contains(StreamId id) => CreateCursor(id, id).MoveNext();

    /// <summary>Returns the ID of the last entry that hasn't been deleted, or <c>0-0</c> if the stream is empty.</summary>
    public StreamId LastPresentId()
    {
        var cursor = CreateCursor(StreamId.Zero, StreamId.Last, isReverse: true);
        return cursor.MoveNext() ? cursor.Id : StreamId.Zero;
    }

    /// <summary>
    /// Appends an entry. Returns <see langword="false"/> if the entry would make a node too large to store in an RDB file.
    /// </summary>
    /// <param name="id">The ID of the entry, which must be greater than <see cref="LastId"/>.</param>
    /// <param name="fields">The fields and values of the entry.</param>
    /// <param name="settings">The settings that limit the size of nodes.</param>
    public bool TryAdd<TFields>(StreamId id, in TFields fields, StoreSettings settings)
        where TFields : struct, IFieldSource
    {
        var bytes = 0L;
        for (var i = 0; i < 2 * fields.FieldCount; i++)
        {
            bytes += fields[i].Length;
        }

        if (StreamNode.GetMaxEntryBytes(fields.FieldCount, bytes) > settings.MaxPackedBytes)
        {
            return false;
        }

        if (Nodes.Count == 0 || !Nodes[Nodes.Count - 1].HasRoomFor(fields.FieldCount, (int)bytes, settings))
        {
            if (Nodes.Count > 0)
            {
                Nodes.GetWritable(Nodes.Count - 1).TrimExcess();
            }

            Nodes.Add(StreamNode.Create(id, fields));
        }

        Nodes.GetWritable(Nodes.Count - 1).Add(id, fields, (int)bytes);
        Length++;
        EntriesAdded = SaturatingIncrement(EntriesAdded);
        LastId = id;
        if (Length == 1)
        {
            FirstId = id;
        }

        return true;
    }

    /// <summary>Deletes an entry. Returns <see langword="false"/> if the entry doesn't exist.</summary>
    public bool Delete(StreamId id)
    {
        var cursor = CreateCursor(id, id);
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
            ref var node = ref Nodes.GetWritable(cursor.Node);
            node.MarkDeleted(cursor.EntryOffset);
            node.CountDeleted(1);
        }

        Length--;
        MaxDeletedId = id > MaxDeletedId ? id : MaxDeletedId;
        if (id == FirstId || Length == 0)
        {
            UpdateFirstId();
        }

        return true;
    }

    /// <summary>Trims entries from the start of the stream and returns the number of entries removed.</summary>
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
                removed += trim.IsApproximate ? 0 : TrimNode(0, trim, tryRemove: null);
                break;
            }

            Nodes.Remove(0);
            Length -= entries;
            removed += entries;
        }

        if (removed > 0)
        {
            UpdateFirstId();
        }

        return removed;
    }

    /// <summary>
    /// Trims entries one at a time, even if the trim is approximate. As in Redis, trimming stops after the first node that is only partly
    /// within the threshold.
    /// </summary>
    /// <param name="trim">The trim threshold and limit.</param>
    /// <param name="last">An upper bound for the IDs that the callback accepts.</param>
    /// <param name="tryRemove">
    /// A callback that is invoked for each selected entry and returns <see langword="false"/> to keep the entry.
    /// </param>
    /// <returns>The number of entries removed.</returns>
    public long Trim(in StreamTrim trim, StreamId last, Func<StreamId, bool> tryRemove)
    {
        var removed = 0L;
        var shouldContinue = true;
        for (var number = 0; shouldContinue && number < Nodes.Count && Nodes[number].Id <= last && !(Length <= trim.MaxLength);)
        {
            if (trim.Limit > 0 && removed + Nodes[number].Count > trim.Limit)
            {
                break;
            }

            var nodes = Nodes.Count;
            shouldContinue = Covers(trim, number);
            removed += TrimNode(number, trim, tryRemove);
            number += Nodes.Count == nodes ? 1 : 0;
        }

        if (removed > 0)
        {
            UpdateFirstId();
        }

        return removed;
    }

    /// <summary>Returns whether any consumer group hasn't yet read or acknowledged the given ID.</summary>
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

    /// <summary>
    /// Returns the pending entries that <c>XREADGROUP CLAIM</c> can claim from a group, in delivery order. Deleted entries are skipped.
    /// </summary>
    public IEnumerable<PendingEntry> Claimable(StreamGroup group, long minIdle, long now) =>
        group.ByDelivery.TakeWhile(entry => minIdle == 0 || now - entry.DeliveredAt >= minIdle).Where(entry => Contains(entry.Id));

    /// <summary>
    /// Returns the ID of the first node, or the maximum ID if there are no nodes. All entries with lower IDs have been removed.
    /// </summary>
    public StreamId GetFirstNodeId() => Nodes.Count > 0 ? Nodes[0].Id : StreamId.Last;

    /// <summary>
    /// Returns the one-based position of an ID among all entries ever added, or <see langword="null"/> if the position can't be determined.
    /// </summary>
    public long? GetPosition(StreamId id)
    {
        if (EntriesAdded == 0)
        {
            return 0;
        }

        if (id == LastId || (Length == 0 && id < LastId))
        {
            return EntriesAdded;
        }

        // The position is unknown if the ID is after the first entry or if deletions have left gaps in the stream.
        return id > LastId || id > FirstId || (MaxDeletedId != StreamId.Zero && MaxDeletedId >= FirstId)
            ? null
            : EntriesAdded - Length + (id == FirstId ? 1 : 0);
    }

    /// <summary>Returns whether <c>XDEL</c> may have left gaps in the stream at or after the given ID.</summary>
    public bool HasGapsFrom(StreamId id) =>
        Length > 0 && MaxDeletedId != StreamId.Zero && FirstId <= MaxDeletedId && id <= MaxDeletedId;

    /// <summary>
    /// Returns the number of entries that a consumer group hasn't read yet, or <see langword="null"/> if the number is unknown.
    /// </summary>
    public long? GetLag(StreamGroup group) =>
        EntriesAdded == 0 ? 0
        : group.EntriesRead is { } read && !HasGapsFrom(group.LastId) ? EntriesAdded - read
        : EntriesAdded - GetPosition(group.LastId);

    /// <summary>Advances a consumer group's last delivered ID and read counter after an entry is delivered.</summary>
    public void Advance(StreamGroup group, StreamId id)
    {
        if (id > group.LastId)
        {
            group.EntriesRead = group.EntriesRead is { } read && !HasGapsFrom(id) ? SaturatingIncrement(read) : GetPosition(id);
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

    public long GetMemoryUsage(long samples)
    {
        var sampled = (int)Math.Clamp(samples, Math.Min(1, Nodes.Count), Nodes.Count);
        var bytes = 0L;
        for (var i = 0; i < sampled; i++)
        {
            bytes += Nodes[i].MemoryUsage;
        }

        return Nodes.MemoryUsage + (sampled == 0 ? 0 : (long)((double)bytes / sampled * Nodes.Count))
            + Groups.All.Sum(group => group.GetMemoryUsage(samples)) + (Producers?.MemoryUsage ?? 0);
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

    /// <summary>Recomputes <see cref="FirstId"/> after entries have been removed.</summary>
    public void UpdateFirstId()
    {
        var cursor = CreateCursor();
        FirstId = cursor.MoveNext() ? cursor.Id : StreamId.Zero;
    }

    /// <summary>
    /// Increments a counter without overflowing. Clients can set the counter to its maximum, and a negative value would be rejected on
    /// replay.
    /// </summary>
    private static long SaturatingIncrement(long count) => count < long.MaxValue ? count + 1 : count;

    /// <summary>
    /// Removes the entries of one node that the trim threshold selects and the optional callback accepts. Returns the number of entries
    /// removed.
    /// </summary>
    private long TrimNode(int number, in StreamTrim trim, Func<StreamId, bool>? tryRemove)
    {
        ref var node = ref Nodes.GetWritable(number);
        var removed = 0;
        var cursor = CreateCursor(node.Id, StreamId.Last);
        while (cursor.MoveNext() && cursor.Node == number
            && (trim.MaxLength is { } maxLength ? Length > maxLength : cursor.Id < trim.FirstId))
        {
            if (tryRemove?.Invoke(cursor.Id) != false)
            {
                node.MarkDeleted(cursor.EntryOffset);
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

    /// <summary>Returns whether the trim threshold selects every entry in a node.</summary>
    private bool Covers(in StreamTrim trim, int number) =>
        trim.MaxLength is { } maxLength ? Length - Nodes[number].Count >= maxLength : Nodes[number].LastId < trim.FirstId;
}
