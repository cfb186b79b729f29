using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>A database: its keys, their values, and the times at which they expire.</summary>
internal sealed partial class Keyspace(StoreState state, int number)
{
    /// <summary>The most tries to pick a key that has not expired: where nearly all have, the search must end some time.</summary>
    private const int MaxPicks = 100;

    private HashIndex<EntryLayout> _entries = new();
    private HashIndex<EntryLayout> _expiring = new();
    private AverageTimeLeft _timeLeft;

    /// <summary>0 to 15, unless configured otherwise.</summary>
    public int Number { get; } = number;

    /// <summary>The number of keys; those that have expired and were not found yet count.</summary>
    public int Count => _entries.Count;

    /// <summary>The number of keys that expire some time.</summary>
    public int ExpiringCount => _expiring.Count;

    /// <summary>The time that keys which expire still have on average, in milliseconds, as far as the expiry cycle has seen.</summary>
    public long AverageMillisecondsLeft => ExpiringCount == 0 ? 0 : _timeLeft.Milliseconds;

    /// <summary>The memory that the index of the keys takes, in bytes.</summary>
    public long KeysIndexBytes => _entries.Bytes;

    /// <summary>The memory that the index of the keys that expire takes, in bytes.</summary>
    public long ExpiringIndexBytes => _expiring.Bytes;

    /// <summary>The entry of a key, or none.</summary>
    public Entry Find(ReadOnlySpan<byte> key) => Locate(key).Entry;

    /// <summary>The entry of a key without the trace that a use leaves.</summary>
    /// <param name="key">The key.</param>
    /// <param name="tellsMiss">Whether a miss raises an event.</param>
    public Entry Peek(ReadOnlySpan<byte> key, bool tellsMiss = true)
    {
        var entry = Look(key).Entry;
        if (state.IsReading)
        {
            state.Reads.Add(this, key, !entry.IsNone, tellsMiss);
        }

        return entry;
    }

    /// <summary>The entry of a key as <see cref="Peek"/> has it, without a read: it counts as neither found nor missed.</summary>
    public Entry Inspect(ReadOnlySpan<byte> key) => Look(key).Entry;

    /// <summary>Returns the place where a key is or would be, so that a command that looks and then writes hashes it once.</summary>
    public KeyPlace Locate(ReadOnlySpan<byte> key)
    {
        var place = Look(key);
        if (!place.Entry.IsNone)
        {
            place.Entry.Access = state.Uses.Next(place.Entry.Access, state.Now);
        }

        if (state.IsReading)
        {
            state.Reads.Add(this, key, !place.Entry.IsNone);
        }

        return place;
    }

    /// <summary>
    /// A command that changes data has read a key beside, which counts as read too: those that only read need not say so.
    /// </summary>
    public void CountRead(ReadOnlySpan<byte> key, bool isFound)
    {
        if (!state.IsReading)
        {
            state.Reads.Add(this, key, isFound);
        }
    }

    /// <summary>Removes a key; answers false when it is not here.</summary>
    public bool Remove(ReadOnlySpan<byte> key)
    {
        var place = Locate(key);
        if (place.Entry.IsNone)
        {
            return false;
        }

        Remove(place);
        return true;
    }

    public void Remove(in KeyPlace place)
    {
        BeforeChange(place.Entry);
        Drop(place.Entry, place.Hash);
    }

    /// <summary>
    /// Returns the memory that a key and its value take, in bytes: the blocks that they are in, the places in the indexes, and for a large
    /// value an estimate from some of its parts.
    /// </summary>
    /// <param name="entry">The entry.</param>
    /// <param name="samples">The number of parts of a large value that are looked at, about.</param>
    public long BytesTaken(Entry entry, long samples) => BytesTaken(entry, state.Objects, samples);

    /// <inheritdoc cref="BytesTaken(Entry, long)"/>
    public static long BytesTaken(Entry entry, ObjectStore objects, long samples)
    {
        var places = entry.ExpiresAt == 0 ? 1 : 2;
        var own = Heap.Taken(entry.BlockBytes) + (places * HashIndex<EntryLayout>.BytesInPlace);
        return entry.Encoding switch
        {
            DataEncoding.Listpack => own + Heap.Taken(new Listpack(entry.ValueBlock).TotalBytes),
            DataEncoding.Intset => own + Heap.Taken(new Intset(entry.ValueBlock).Bytes.Length),
            > DataEncoding.Intset => own + objects[entry.ObjectNumber].BytesTaken(samples),
            _ => own,
        };
    }

    /// <summary>Sets when a key expires, in milliseconds of Unix time; 0 for never.</summary>
    public void SetExpiry(Entry entry, long expiresAt)
    {
        BeforeChange(entry);
        if ((entry.ExpiresAt == 0) == (expiresAt == 0))
        {
            entry.ExpiresAt = expiresAt;
        }
        else
        {
            SetExpiry(entry, HashIndex<EntryLayout>.HashOf(entry.Key), expiresAt);
        }
    }

    /// <summary>Whether the time of an entry is over, or that of each of its elements. The observer hears of it if so.</summary>
    public bool HasExpired(Entry entry)
    {
        var hasExpired = IsOver(entry)
            || (entry.Encoding == DataEncoding.TableWithTimes && state.IsOver(((ITimedValue)state.Objects[entry.ObjectNumber]).LastEnd));
        if (hasExpired)
        {
            state.Observer.Hidden(this, entry.Key);
        }

        return hasExpired;
    }

    /// <summary>Whether a key is here. It is not used by that, and stays where its time is over.</summary>
    public KeyPresence PresenceOf(ReadOnlySpan<byte> key)
    {
        var entry = new Entry(_entries.Find(key, HashIndex<EntryLayout>.HashOf(key)));
        return entry.IsNone ? KeyPresence.Missing : HasExpired(entry) ? KeyPresence.Expired : KeyPresence.Live;
    }

    /// <summary>Removes the entries among some that have expired, and answers how many.</summary>
    public int Expire(List<Address> blocks)
    {
        var count = 0;
        var left = 0L;
        foreach (var block in blocks)
        {
            var entry = new Entry(block);
            if (HasExpired(entry))
            {
                Expire(entry, HashIndex<EntryLayout>.HashOf(entry.Key));
                count++;
            }
            else
            {
                left += entry.ExpiresAt - state.Now;
            }
        }

        _timeLeft.Note(left, blocks.Count - count);
        return count;
    }

    /// <summary>Removes a key to make room for others.</summary>
    public void Evict(Entry entry, ulong hash)
    {
        BeforeChange(entry);
        state.Observer.Evicted(this, entry.Key);
        Drop(entry, hash);
    }

    /// <inheritdoc cref="HashIndex{TLayout}.Scan"/>
    public ulong Scan(ulong cursor, List<Address> visited) => _entries.Scan(cursor, visited);

    /// <summary>Visits the keys that expire some time, as <see cref="Scan"/> does all keys.</summary>
    public ulong ScanExpiring(ulong cursor, List<Address> visited) => _expiring.Scan(cursor, visited);

    /// <summary>Any key that has not expired, each with the same chance; none when there is none, or none was met in many tries.</summary>
    public Entry PickLive(Random random)
    {
        for (var i = 0; i < MaxPicks && Count > 0; i++)
        {
            var entry = new Entry(_entries.Pick(random.Next));
            if (!HasExpired(entry))
            {
                return entry;
            }

            Expire(entry, HashIndex<EntryLayout>.HashOf(entry.Key));
        }

        return Entry.None;
    }

    /// <summary>Moves an entry, value, expiry and all, to another key or database, replacing any old value.</summary>
    /// <returns>The entry there.</returns>
    public Entry MoveTo(Keyspace target, in KeyPlace source, ReadOnlySpan<byte> key)
    {
        BeforeChange(source.Entry);
        var moved = Entry.CopyOf(source.Entry, key);
        target.Put(moved);
        Forget(source.Entry, source.Hash);
        Free(source.Entry);
        return moved;
    }

    /// <summary>Copies an entry, value, expiry and all, to another key or database, replacing any old value.</summary>
    public void CopyTo(Keyspace target, Entry source, ReadOnlySpan<byte> key)
    {
        var copy = Entry.CopyOf(source, key);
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

    /// <summary>Makes room for keys that are about to come into an empty database, so that it need not grow by and by.</summary>
    public void Reserve(int count, int expiringCount)
    {
        _entries.Reserve(count);
        _expiring.Reserve(expiringCount);
    }

    /// <summary>The keys, for snapshots to walk and for eviction to sample.</summary>
    public HashIndex<EntryLayout> Keys => _entries;

    /// <summary>The keys that expire some time.</summary>
    public HashIndex<EntryLayout> ExpiringKeys => _expiring;

    /// <summary>Exchanges all that two databases have; their numbers stay.</summary>
    public void Swap(Keyspace other)
    {
        (_entries, other._entries) = (other._entries, _entries);
        (_expiring, other._expiring) = (other._expiring, _expiring);
        (_withTimes, other._withTimes) = (other._withTimes, _withTimes);
        (_extendedStreams, other._extendedStreams) = (other._extendedStreams, _extendedStreams);
        (_timeLeft, other._timeLeft) = (other._timeLeft, _timeLeft);
    }

    /// <summary>Forgets all keys at once; their memory is handed over to be given back.</summary>
    public void Clear()
    {
        foreach (var entry in state.OpenStrings.Entries)
        {
            if (HashIndex<EntryLayout>.HashOf(entry.Key) is var hash && _entries.Find(entry.Key, hash) == entry.Block)
            {
                Remove(new KeyPlace(entry, hash));
            }
        }

        if (state.Snapshot?.Keeps(_entries) != true)
        {
            state.Observer.Discarded(new DetachedKeys(_entries, state));
        }

        state.Observer.Discarded(new DetachedIndex(_expiring));
        state.Observer.Discarded(new DetachedIndex(_withTimes));
        _entries = new HashIndex<EntryLayout>();
        _expiring = new HashIndex<EntryLayout>();
        _withTimes = new HashIndex<EntryLayout>();
        _extendedStreams = [];
        _timeLeft = default;
    }

    /// <summary>Gives back all memory, which an empty keyspace has too. It cannot be used afterwards.</summary>
    public void Free()
    {
        Clear();
        _entries.Free();
        _expiring.Free();
        _withTimes.Free();
    }

    /// <summary>
    /// Every entry that a command is handed comes from here: unless it only reads, the snapshot under way has it from here on.
    /// </summary>
    private KeyPlace Look(ReadOnlySpan<byte> key)
    {
        var hash = HashIndex<EntryLayout>.HashOf(key);
        var entry = new Entry(_entries.Find(key, hash));
        if (!entry.IsNone)
        {
            if (IsOver(entry))
            {
                return new KeyPlace(Expire(entry, hash), hash);
            }

            if (state.Snapshot is not null && !state.IsReading)
            {
                BeforeChange(entry);
            }

            if (entry.Encoding == DataEncoding.TableWithTimes)
            {
                entry = WithoutEnded(entry, hash);
            }
        }

        return new KeyPlace(entry, hash);
    }

    private bool IsOver(Entry entry) => entry.ExpiresAt != 0 && state.IsOver(entry.ExpiresAt);

    /// <summary>Takes an entry in, replacing any old value under its key.</summary>
    private void Put(Entry entry)
    {
        var place = Locate(entry.Key);
        if (!place.Entry.IsNone)
        {
            Remove(place);
        }

        entry.Epoch = state.Epoch;
        _entries.Add(entry.Block, place.Hash);
        if (entry.ExpiresAt != 0)
        {
            _expiring.Add(entry.Block, place.Hash);
        }

        if (entry.Encoding == DataEncoding.TableWithTimes)
        {
            _withTimes.Add(entry.Block, place.Hash);
        }

        TrackStream(entry);
        TellCreated(entry.Key);
    }

    private void TellCreated(ReadOnlySpan<byte> key)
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
        if (state.Snapshot?.Keeps(value) != true)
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
        Forget(entry, hash);
        FreeValue(entry);
        Free(entry);
    }

    private void Free(Entry entry)
    {
        if (state.OpenStrings.Keeps(entry))
        {
            return;
        }

        if (entry.BlockBytes < DetachedString.LeastBytes)
        {
            entry.Free();
        }
        else
        {
            state.Observer.Discarded(new DetachedString(entry));
        }
    }

    private void Forget(Entry entry, ulong hash)
    {
        _entries.Remove(entry.Block, hash);
        if (entry.ExpiresAt != 0)
        {
            _expiring.Remove(entry.Block, hash);
        }

        ForgetTimes(entry, hash);
        UntrackStream(entry);
    }

    private void Moved(Address old, Entry entry, ulong hash)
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
