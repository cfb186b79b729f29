using RaftNode.Store.Memory;
using RaftNode.Store.Numbers;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary><content>Contains the methods that store values under keys.</content></summary>
internal sealed partial class Keyspace
{
    /// <summary>
    /// Stores a string, replacing any existing value. The key's TTL is cleared unless <paramref name="keepExpiry"/> is set.
    /// </summary>
    public Entry SetString(in KeyPlace place, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool keepExpiry = false)
    {
        if (IntegerText.TryParse(value, out var number))
        {
            return SetInteger(place, key, number, keepExpiry);
        }

        return SetText(place, key, value, keepExpiry);
    }

    /// <summary>Stores a string like <see cref="SetString"/>, but doesn't convert numeric strings to the integer encoding.</summary>
    public Entry SetText(in KeyPlace place, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool keepExpiry = false)
    {
        var encoding = value.Length <= StringValues.MaxEmbeddedBytes ? DataEncoding.Embedded : DataEncoding.Raw;
        var ahead = state.StringAhead.IsBegun ? state.StringAhead.Take(key, value) : Address.None;
        var entry = SetValue(place, key, DataType.String, encoding, value.Length, keepExpiry, ahead);
        if (ahead.IsNone)
        {
            value.CopyTo(entry.Bytes);
        }

        return entry;
    }

    /// <summary>Stores a prebuilt string entry, replacing any existing value. The keyspace takes ownership of the entry.</summary>
    public void SetMade(in KeyPlace place, Entry made) =>
        SetValue(place, made.Key, made.Type, made.Encoding, made.ValueLength, keepExpiry: false, made.Block);

    /// <summary>Stores a string in the integer encoding, replacing any existing value.</summary>
    public Entry SetInteger(in KeyPlace place, ReadOnlySpan<byte> key, long number, bool keepExpiry = false)
    {
        var entry = SetValue(place, key, DataType.String, DataEncoding.Integer, sizeof(long), keepExpiry);
        entry.Number = number;
        return entry;
    }

    /// <summary>Stores a listpack or an intset, replacing any existing value.</summary>
    public Entry SetBlock(
        in KeyPlace place, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, Address block, bool keepExpiry = false)
    {
        var entry = SetValue(place, key, type, encoding, sizeof(long), keepExpiry);
        entry.ValueBlock = block;
        return entry;
    }

    /// <summary>Stores a large value in the object store, replacing any existing value of the key.</summary>
    public Entry SetObject(
        in KeyPlace place, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, IStoredValue value, bool keepExpiry = false)
    {
        var entry = SetValue(place, key, type, encoding, sizeof(long), keepExpiry);
        entry.ObjectNumber = state.Objects.Add(value);
        TrackStream(entry);
        return entry;
    }

    /// <summary>Resizes a stored string so that it can be modified in place.</summary>
    /// <param name="entry">The entry that holds the string.</param>
    /// <param name="length">The new length of the string, in bytes.</param>
    /// <param name="spare">The spare capacity to reserve if the entry is reallocated, in bytes.</param>
    /// <returns>The entry, which may have moved.</returns>
    public Entry ResizeString(Entry entry, int length, int spare = 0)
    {
        BeforeChange(entry);
        state.OpenStrings.BeforeChange(entry);
        var resized = entry.Resize(length, spare);
        if (resized != entry)
        {
            Moved(entry.Block, resized, HashIndex<EntryLayout>.HashOf(resized.Key));
        }

        return resized;
    }

    /// <summary>Allocates space for a key's new value, reusing the existing entry if possible.</summary>
    private Entry SetValue(
        in KeyPlace place, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, int length, bool keepExpiry,
        Address ahead = default)
    {
        var entry = place.Entry;
        if (entry.IsNone)
        {
            entry = Entry.Create(key, type, encoding, length, ahead);
            (entry.Epoch, entry.Access) = (state.Epoch, state.Uses.First(state.Now));
            _entries.Add(entry.Block, place.Hash);
            TellCreated(key);
        }
        else
        {
            BeforeChange(entry);
            if (entry.Type != DataType.String)
            {
                FreeValue(entry);
                ForgetTimes(entry, place.Hash);
                UntrackStream(entry);
            }

            if (!keepExpiry && entry.ExpiresAt != 0)
            {
                SetExpiry(entry, place.Hash, 0);
            }

            if (!ahead.IsNone || Math.Max(entry.BlockBytes, length) >= DetachedString.LeastBytes || state.OpenStrings.Has(entry))
            {
                // Use a new entry, which avoids copying the old string and lets its readers continue.
                entry = Entry.Create(key, type, encoding, length, ahead);
                (entry.Epoch, entry.Access, entry.ExpiresAt) = (state.Epoch, place.Entry.Access, place.Entry.ExpiresAt);
                Moved(place.Entry.Block, entry, place.Hash);
                Free(place.Entry);
            }
            else if (length != entry.ValueLength)
            {
                entry = entry.Resize(length);
                Moved(place.Entry.Block, entry, place.Hash);
            }

            entry.Become(type, encoding);
        }

        return entry;
    }
}
