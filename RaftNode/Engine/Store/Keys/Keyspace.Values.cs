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
    public Entry SetString(in KeyLookup lookup, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool keepExpiry = false)
    {
        if (IntegerText.TryParse(value, out var number))
        {
            return SetInteger(lookup, key, number, keepExpiry);
        }

        return SetText(lookup, key, value, keepExpiry);
    }

    /// <summary>Stores a string like <see cref="SetString"/>, but doesn't convert numeric strings to the integer encoding.</summary>
    public Entry SetText(in KeyLookup lookup, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool keepExpiry = false)
    {
        var encoding = value.Length <= StringValues.MaxEmbeddedBytes ? DataEncoding.Embedded : DataEncoding.Raw;
        var staged = state.StagedString.IsActive ? state.StagedString.Take(key, value) : Address.None;
        var entry = SetValue(lookup, key, DataType.String, encoding, value.Length, keepExpiry, staged);
        if (staged.IsNone)
        {
            value.CopyTo(entry.Bytes);
        }

        return entry;
    }

    /// <summary>Stores a prebuilt string entry, replacing any existing value. The keyspace takes ownership of the entry.</summary>
    public void SetPrebuilt(in KeyLookup lookup, Entry prebuilt) =>
        SetValue(lookup, prebuilt.Key, prebuilt.Type, prebuilt.Encoding, prebuilt.ValueLength, keepExpiry: false, prebuilt.Block);

    /// <summary>Stores a string in the integer encoding, replacing any existing value.</summary>
    public Entry SetInteger(in KeyLookup lookup, ReadOnlySpan<byte> key, long number, bool keepExpiry = false)
    {
        var entry = SetValue(lookup, key, DataType.String, DataEncoding.Integer, sizeof(long), keepExpiry);
        entry.Number = number;
        return entry;
    }

    /// <summary>Stores a listpack or an intset, replacing any existing value.</summary>
    public Entry SetBlock(
        in KeyLookup lookup, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, Address block, bool keepExpiry = false)
    {
        var entry = SetValue(lookup, key, type, encoding, sizeof(long), keepExpiry);
        entry.ValueBlock = block;
        return entry;
    }

    /// <summary>Stores a large value in the object store, replacing any existing value of the key.</summary>
    public Entry SetObject(
        in KeyLookup lookup, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, IStoredValue value, bool keepExpiry = false)
    {
        var entry = SetValue(lookup, key, type, encoding, sizeof(long), keepExpiry);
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
            UpdateAddress(entry.Block, resized, HashIndex<EntryLayout>.ComputeHash(resized.Key));
        }

        return resized;
    }

    /// <summary>Allocates space for a key's new value, reusing the existing entry if possible.</summary>
    private Entry SetValue(
        in KeyLookup lookup, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, int length, bool keepExpiry,
        Address staged = default)
    {
        var entry = lookup.Entry;
        if (entry.IsNone)
        {
            entry = Entry.Create(key, type, encoding, length, staged);
            (entry.Epoch, entry.Access) = (state.Epoch, state.AccessTracker.Create(state.Now));
            _entries.Add(entry.Block, lookup.Hash);
            NotifyCreated(key);
        }
        else
        {
            BeforeChange(entry);
            if (entry.Type != DataType.String)
            {
                FreeValue(entry);
                UntrackFieldTtls(entry, lookup.Hash);
                UntrackStream(entry);
            }

            if (!keepExpiry && entry.ExpiresAt != 0)
            {
                SetExpiry(entry, lookup.Hash, 0);
            }

            if (!staged.IsNone || Math.Max(entry.BlockBytes, length) >= DetachedString.MinBytes || state.OpenStrings.Contains(entry))
            {
                // Use a new entry, which avoids copying the old string and lets its readers continue.
                entry = Entry.Create(key, type, encoding, length, staged);
                (entry.Epoch, entry.Access, entry.ExpiresAt) = (state.Epoch, lookup.Entry.Access, lookup.Entry.ExpiresAt);
                UpdateAddress(lookup.Entry.Block, entry, lookup.Hash);
                Free(lookup.Entry);
            }
            else if (length != entry.ValueLength)
            {
                entry = entry.Resize(length);
                UpdateAddress(lookup.Entry.Block, entry, lookup.Hash);
            }

            entry.SetEncoding(type, encoding);
        }

        return entry;
    }
}
