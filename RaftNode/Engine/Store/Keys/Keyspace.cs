using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>Represents a Redis database: its keys, their values, and their expiration times.</summary>
internal sealed partial class Keyspace(StoreState state, int number)
{
    /// <summary>
    /// The maximum number of attempts to pick a random unexpired key. This bounds the search when nearly all keys have expired.
    /// </summary>
    private const int MaxPickAttempts = 100;

    private HashIndex<EntryLayout> _entries = new();
    private HashIndex<EntryLayout> _expiring = new();
    private AverageTtl _averageTtl;

    /// <summary>Gets the database index, which ranges from 0 to 15 in the default configuration.</summary>
    public int Number { get; } = number;

    /// <summary>Gets the number of keys, including expired keys that haven't been removed yet.</summary>
    public int Count => _entries.Count;

    /// <summary>Gets the number of keys that have a TTL.</summary>
    public int ExpiringCount => _expiring.Count;

    /// <summary>Gets the average remaining TTL in milliseconds, estimated from the keys that active expiration has sampled.</summary>
    public long AverageTtlMilliseconds => ExpiringCount == 0 ? 0 : _averageTtl.Milliseconds;

    /// <summary>Gets the memory used by the main key index, in bytes.</summary>
    public long KeysIndexBytes => _entries.Bytes;

    /// <summary>Gets the memory used by the index of keys that have a TTL, in bytes.</summary>
    public long ExpiringIndexBytes => _expiring.Bytes;

    /// <summary>Returns the entry for a key, or an empty entry if the key doesn't exist.</summary>
    public Entry Find(ReadOnlySpan<byte> key) => Locate(key).Entry;

    /// <summary>Looks up a key without updating its LRU or LFU data.</summary>
    /// <param name="key">The key.</param>
    /// <param name="notifyMiss">Whether a miss raises an event.</param>
    public Entry Peek(ReadOnlySpan<byte> key, bool notifyMiss = true)
    {
        var entry = LookUp(key).Entry;
        if (state.IsReading)
        {
            state.Reads.Add(this, key, !entry.IsNone, notifyMiss);
        }

        return entry;
    }

    /// <summary>Looks up a key without updating its LRU or LFU data and without counting a keyspace hit or miss.</summary>
    public Entry Inspect(ReadOnlySpan<byte> key) => LookUp(key).Entry;

    /// <summary>
    /// Looks up a key and returns its entry together with its hash, so that a command that reads and then writes the key hashes it only
    /// once.
    /// </summary>
    public KeyLookup Locate(ReadOnlySpan<byte> key)
    {
        var lookup = LookUp(key);
        if (!lookup.Entry.IsNone)
        {
            lookup.Entry.Access = state.AccessTracker.Touch(lookup.Entry.Access, state.Now);
        }

        if (state.IsReading)
        {
            state.Reads.Add(this, key, !lookup.Entry.IsNone);
        }

        return lookup;
    }

    /// <summary>
    /// Records a keyspace hit or miss for a key that a write command reads. Lookups by read-only commands are counted automatically.
    /// </summary>
    public void CountRead(ReadOnlySpan<byte> key, bool isFound)
    {
        if (!state.IsReading)
        {
            state.Reads.Add(this, key, isFound);
        }
    }

    /// <summary>Removes a key. Returns <see langword="false"/> if the key doesn't exist.</summary>
    public bool Remove(ReadOnlySpan<byte> key)
    {
        var lookup = Locate(key);
        if (lookup.Entry.IsNone)
        {
            return false;
        }

        Remove(lookup);
        return true;
    }

    public void Remove(in KeyLookup lookup)
    {
        BeforeChange(lookup.Entry);
        Drop(lookup.Entry, lookup.Hash);
    }

    /// <summary>
    /// Returns the memory used by a key and its value in bytes, including index overhead. The size of a large value is estimated by
    /// sampling.
    /// </summary>
    /// <param name="entry">The entry to measure.</param>
    /// <param name="samples">The approximate number of elements to sample in a large value.</param>
    public long GetMemoryUsage(Entry entry, long samples) => GetMemoryUsage(entry, state.Objects, samples);

    /// <inheritdoc cref="GetMemoryUsage(Entry, long)"/>
    public static long GetMemoryUsage(Entry entry, ObjectStore objects, long samples)
    {
        var slots = entry.ExpiresAt == 0 ? 1 : 2;
        var own = Heap.GetFootprint(entry.BlockBytes) + (slots * HashIndex<EntryLayout>.BytesPerItem);
        return entry.Encoding switch
        {
            DataEncoding.Listpack => own + Heap.GetFootprint(new Listpack(entry.ValueBlock).TotalBytes),
            DataEncoding.Intset => own + Heap.GetFootprint(new Intset(entry.ValueBlock).Bytes.Length),
            > DataEncoding.Intset => own + objects[entry.ObjectNumber].GetMemoryUsage(samples),
            _ => own,
        };
    }

    /// <summary>Sets a key's expiration time, in Unix milliseconds. A value of 0 removes the expiration.</summary>
    public void SetExpiry(Entry entry, long expiresAt)
    {
        BeforeChange(entry);
        if ((entry.ExpiresAt == 0) == (expiresAt == 0))
        {
            entry.ExpiresAt = expiresAt;
        }
        else
        {
            SetExpiry(entry, HashIndex<EntryLayout>.ComputeHash(entry.Key), expiresAt);
        }
    }

    /// <summary>Returns whether a key, or every one of its fields, has expired. If so, the observer is notified.</summary>
    public bool HasExpired(Entry entry)
    {
        var hasExpired = IsPastExpiry(entry)
            || (entry.Encoding == DataEncoding.TableWithTtls
                && state.IsExpired(((IExpiringElements)state.Objects[entry.ObjectNumber]).LatestExpiry));
        if (hasExpired)
        {
            state.Observer.Hidden(this, entry.Key);
        }

        return hasExpired;
    }

    /// <summary>Returns whether a key is missing, live, or expired, without updating its access time or removing it.</summary>
    public KeyPresence GetPresence(ReadOnlySpan<byte> key)
    {
        var entry = new Entry(_entries.Find(key, HashIndex<EntryLayout>.ComputeHash(key)));
        return entry.IsNone ? KeyPresence.Missing : HasExpired(entry) ? KeyPresence.Expired : KeyPresence.Live;
    }

    /// <summary>Removes the expired entries from a batch and returns the number of entries that had expired.</summary>
    public int Expire(List<Address> blocks)
    {
        var count = 0;
        var left = 0L;
        foreach (var block in blocks)
        {
            var entry = new Entry(block);
            if (HasExpired(entry))
            {
                Expire(entry, HashIndex<EntryLayout>.ComputeHash(entry.Key));
                count++;
            }
            else
            {
                left += entry.ExpiresAt - state.Now;
            }
        }

        _averageTtl.AddSample(left, blocks.Count - count);
        return count;
    }

    /// <summary>Evicts a key to free memory and notifies the observer.</summary>
    public void Evict(Entry entry, ulong hash)
    {
        BeforeChange(entry);
        state.Observer.Evicted(this, entry.Key);
        Drop(entry, hash);
    }

    /// <inheritdoc cref="HashIndex{TLayout}.Scan"/>
    public ulong Scan(ulong cursor, List<Address> visited) => _entries.Scan(cursor, visited);

    /// <summary>Scans the keys that have a TTL, using the same cursor semantics as <see cref="Scan"/>.</summary>
    public ulong ScanExpiring(ulong cursor, List<Address> visited) => _expiring.Scan(cursor, visited);

    /// <summary>Returns a uniformly random key that hasn't expired, or an empty entry if none is found within the attempt limit.</summary>
    public Entry PickRandom(Random random)
    {
        for (var i = 0; i < MaxPickAttempts && Count > 0; i++)
        {
            var entry = new Entry(_entries.Pick(random.Next));
            if (!HasExpired(entry))
            {
                return entry;
            }

            Expire(entry, HashIndex<EntryLayout>.ComputeHash(entry.Key));
        }

        return Entry.None;
    }

    /// <summary>Moves an entry, including its value and TTL, to another key or database, replacing any existing value.</summary>
    /// <returns>The entry at the destination.</returns>
    public Entry MoveTo(Keyspace target, in KeyLookup source, ReadOnlySpan<byte> key)
    {
        BeforeChange(source.Entry);
        var moved = Entry.ShallowCopy(source.Entry, key);
        target.Put(moved);
        RemoveFromIndexes(source.Entry, source.Hash);
        Free(source.Entry);
        return moved;
    }

    /// <summary>Copies an entry, including its value and TTL, to another key or database, replacing any existing value.</summary>
    public void CopyTo(Keyspace target, Entry source, ReadOnlySpan<byte> key)
    {
        var copy = Entry.ShallowCopy(source, key);
        switch (copy.Encoding)
        {
            case DataEncoding.Listpack:
                copy.ValueBlock = Listpack.From(new Listpack(source.ValueBlock).Bytes).Block;
                break;
            case DataEncoding.Intset:
                copy.ValueBlock = Intset.From(new Intset(source.ValueBlock).Bytes).Block;
                break;
            case > DataEncoding.Intset:
                copy.ObjectNumber = state.Objects.Add(state.Objects[source.ObjectNumber].Copy());
                break;
        }

        target.Put(copy);
    }

    /// <summary>Preallocates the indexes of an empty database so that they don't need to grow while keys are loaded.</summary>
    public void Reserve(int count, int expiringCount)
    {
        _entries.Reserve(count);
        _expiring.Reserve(expiringCount);
    }

    /// <summary>Gets the main key index, which snapshots iterate over and eviction samples.</summary>
    public HashIndex<EntryLayout> Keys => _entries;

    /// <summary>Gets the index of keys that have a TTL.</summary>
    public HashIndex<EntryLayout> ExpiringKeys => _expiring;

    /// <summary>Swaps the contents of two databases. The database numbers don't change.</summary>
    public void Swap(Keyspace other)
    {
        (_entries, other._entries) = (other._entries, _entries);
        (_expiring, other._expiring) = (other._expiring, _expiring);
        (_withFieldTtls, other._withFieldTtls) = (other._withFieldTtls, _withFieldTtls);
        (_extendedStreams, other._extendedStreams) = (other._extendedStreams, _extendedStreams);
        (_averageTtl, other._averageTtl) = (other._averageTtl, _averageTtl);
    }

    /// <summary>
    /// Removes all keys at once. Their memory is freed by the observer, or by a snapshot in progress that still needs the keys.
    /// </summary>
    public void Clear()
    {
        foreach (var entry in state.OpenStrings.Entries)
        {
            if (HashIndex<EntryLayout>.ComputeHash(entry.Key) is var hash && _entries.Find(entry.Key, hash) == entry.Block)
            {
                Remove(new KeyLookup(entry, hash));
            }
        }

        if (state.Snapshot?.TryRetain(_entries) != true)
        {
            state.Observer.Discarded(new DetachedKeys(_entries, state));
        }

        state.Observer.Discarded(new DetachedIndex(_expiring));
        state.Observer.Discarded(new DetachedIndex(_withFieldTtls));
        _entries = new HashIndex<EntryLayout>();
        _expiring = new HashIndex<EntryLayout>();
        _withFieldTtls = new HashIndex<EntryLayout>();
        _extendedStreams = [];
        _averageTtl = default;
    }

    /// <summary>Frees all memory, including the empty indexes. The keyspace can't be used afterward.</summary>
    public void Free()
    {
        Clear();
        _entries.Free();
        _expiring.Free();
        _withFieldTtls.Free();
    }

    /// <summary>
    /// Looks up a key and applies lazy expiration. Unless the current command is read-only, the entry is also passed to the snapshot in
    /// progress, because the command may modify it.
    /// </summary>
    private KeyLookup LookUp(ReadOnlySpan<byte> key)
    {
        var hash = HashIndex<EntryLayout>.ComputeHash(key);
        var entry = new Entry(_entries.Find(key, hash));
        if (!entry.IsNone)
        {
            if (IsPastExpiry(entry))
            {
                return new KeyLookup(Expire(entry, hash), hash);
            }

            if (state.Snapshot is not null && !state.IsReading)
            {
                BeforeChange(entry);
            }

            if (entry.Encoding == DataEncoding.TableWithTtls)
            {
                entry = FilterExpiredFields(entry, hash);
            }
        }

        return new KeyLookup(entry, hash);
    }

    private bool IsPastExpiry(Entry entry) => entry.ExpiresAt != 0 && state.IsExpired(entry.ExpiresAt);

    /// <summary>Inserts an entry, replacing any existing value under the same key.</summary>
    private void Put(Entry entry)
    {
        var lookup = Locate(entry.Key);
        if (!lookup.Entry.IsNone)
        {
            Remove(lookup);
        }

        entry.Epoch = state.Epoch;
        _entries.Add(entry.Block, lookup.Hash);
        if (entry.ExpiresAt != 0)
        {
            _expiring.Add(entry.Block, lookup.Hash);
        }

        if (entry.Encoding == DataEncoding.TableWithTtls)
        {
            _withFieldTtls.Add(entry.Block, lookup.Hash);
        }

        TrackStream(entry);
        NotifyCreated(entry.Key);
    }

    private void NotifyCreated(ReadOnlySpan<byte> key)
    {
        if (!state.IsLoading)
        {
            state.Observer.Created(this, key);
        }
    }

    private void FreeValue(Entry entry)
    {
        entry.FreeValueBlock();
        if (entry.IsObject)
        {
            Discard(state.Objects.Remove(entry.ObjectNumber));
        }
    }

    private void Discard(IStoredValue value)
    {
        if (state.Snapshot?.TryRetain(value) != true)
        {
            state.Observer.Discarded(value);
        }
    }

    private Entry Expire(Entry entry, ulong hash)
    {
        if (state.RemovesExpired || !(state.IsReading || state.IsReadOnly))
        {
            BeforeChange(entry);
            state.Observer.Expired(this, entry.Key);
            Drop(entry, hash);
        }
        else
        {
            state.Observer.Hidden(this, entry.Key);
        }

        return Entry.None;
    }

    private void SetExpiry(Entry entry, ulong hash, long expiresAt)
    {
        if (entry.ExpiresAt != 0 && expiresAt == 0)
        {
            _expiring.Remove(entry.Block, hash);
        }
        else if (entry.ExpiresAt == 0 && expiresAt != 0)
        {
            _expiring.Add(entry.Block, hash);
        }

        entry.ExpiresAt = expiresAt;
    }

    private void Drop(Entry entry, ulong hash)
    {
        RemoveFromIndexes(entry, hash);
        FreeValue(entry);
        Free(entry);
    }

    private void Free(Entry entry)
    {
        if (state.OpenStrings.TryRetain(entry))
        {
            return;
        }

        if (entry.BlockBytes < DetachedString.MinBytes)
        {
            entry.Free();
        }
        else
        {
            state.Observer.Discarded(new DetachedString(entry));
        }
    }

    private void RemoveFromIndexes(Entry entry, ulong hash)
    {
        _entries.Remove(entry.Block, hash);
        if (entry.ExpiresAt != 0)
        {
            _expiring.Remove(entry.Block, hash);
        }

        UntrackFieldTtls(entry, hash);
        UntrackStream(entry);
    }

    private void UpdateAddress(Address old, Entry entry, ulong hash)
    {
        if (old == entry.Block)
        {
            return;
        }

        _entries.Replace(old, entry.Block, hash);
        if (entry.ExpiresAt != 0)
        {
            _expiring.Replace(old, entry.Block, hash);
        }
    }

    private void BeforeChange(Entry entry)
    {
        if (state.Snapshot is { } snapshot && entry.Epoch != state.Epoch)
        {
            snapshot.BeforeChange(_entries, entry);
            entry.Epoch = state.Epoch;
        }
    }
}
