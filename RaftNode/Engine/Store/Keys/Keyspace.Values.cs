using RaftNode.Store.Memory;
using RaftNode.Store.Numbers;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <content>Storing values under keys.</content>
internal sealed partial class Keyspace
{
    /// <summary>Stores a string, replacing any old value. When it expires is forgotten unless it is to be kept.</summary>
    public Entry SetString(in KeyPlace place, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool keepExpiry = false)
    {
        if (IntegerText.TryParse(value, out var number))
        {
            return SetInteger(place, key, number, keepExpiry);
        }

        return SetText(place, key, value, keepExpiry);
    }

    /// <summary>Stores a string as <see cref="SetString"/> does, and what is a number is held as its digits all the same.</summary>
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

    /// <summary>Stores a string that was made apart, replacing any old value, and takes its entry over.</summary>
    public void SetMade(in KeyPlace place, Entry made) =>
        SetValue(place, made.Key, made.Type, made.Encoding, made.ValueLength, keepExpiry: false, made.Block);

    /// <summary>Stores a string that is a number, replacing any old value.</summary>
    public Entry SetInteger(in KeyPlace place, ReadOnlySpan<byte> key, long number, bool keepExpiry = false)
    {
        var entry = SetValue(place, key, DataType.String, DataEncoding.Integer, sizeof(long), keepExpiry);
        entry.Number = number;
        return entry;
    }

    /// <summary>Stores a value that is a block of its own, replacing any old value.</summary>
    public Entry SetBlock(
        in KeyPlace place, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, Address block, bool keepExpiry = false)
    {
        var entry = SetValue(place, key, type, encoding, sizeof(long), keepExpiry);
        entry.ValueBlock = block;
        return entry;
    }

    /// <summary>Stores a large value, replacing any old value.</summary>
    public Entry SetObject(
        in KeyPlace place, ReadOnlySpan<byte> key, DataType type, DataEncoding encoding, IStoredValue value, bool keepExpiry = false)
    {
        var entry = SetValue(place, key, type, encoding, sizeof(long), keepExpiry);
        entry.ObjectNumber = state.Objects.Add(value);
        TrackStream(entry);
        return entry;
    }

    /// <summary>Makes room for a string that changes where it is in the database.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="length">The string's new length.</param>
    /// <param name="spare">The room that is left for more bytes where the entry has to move.</param>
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

    /// <summary>Makes room for a value under a key, in the block that is there where it can.</summary>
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
                // Nothing of the old string is copied, and its readers go on.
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
