using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary><content>Implements hash field expiration. Lookups remove or hide expired fields before they return a key.</content></summary>
internal sealed partial class Keyspace
{
    /// <summary>
    /// The maximum number of expired fields that a read-only command removes. Any remaining expired fields are hidden from the command and
    /// left for active expiration.
    /// </summary>
    private const int MaxRemovalsPerRead = 64;

    private HashIndex<EntryLayout> _withFieldTtls = new();

    /// <summary>
    /// Gets a value indicating whether lookups keep expired fields. This is used for data that is loaded into a temporary keyspace, which
    /// has no observer to report the removals to.
    /// </summary>
    public bool KeepsExpiredFields { get; init; }

    /// <summary>Gets the number of keys that have, or recently had, fields with a TTL.</summary>
    public int FieldTtlKeyCount => _withFieldTtls.Count;

    /// <summary>
    /// Scans the keys that are counted in <see cref="FieldTtlKeyCount"/>, using the same cursor semantics as <see cref="Scan"/>.
    /// </summary>
    public ulong ScanFieldTtlKeys(ulong cursor, List<Address> visited) => _withFieldTtls.Scan(cursor, visited);

    /// <summary>Registers an entry for field expiration. Call this method after setting a TTL on one of the entry's fields.</summary>
    public void TrackFieldTtls(Entry entry)
    {
        if (entry.Encoding != DataEncoding.TableWithTtls)
        {
            entry.SetEncoding(entry.Type, DataEncoding.TableWithTtls);
            _withFieldTtls.Add(entry.Block, HashIndex<EntryLayout>.ComputeHash(entry.Key));
        }
    }

    /// <summary>Removes expired fields from the given entries and returns whether more expired fields may remain.</summary>
    /// <param name="blocks">The entries returned by <see cref="ScanFieldTtlKeys"/>.</param>
    /// <param name="maxCount">The maximum number of fields to remove from each entry.</param>
    public bool ExpireElements(List<Address> blocks, int maxCount)
    {
        var hasMore = false;
        foreach (var entry in blocks.Select(block => new Entry(block)))
        {
            var hash = HashIndex<EntryLayout>.ComputeHash(entry.Key);
            var value = (IExpiringElements)state.Objects[entry.ObjectNumber];
            if (value.EarliestExpiry == long.MaxValue)
            {
                _withFieldTtls.Remove(entry.Block, hash);
                BeforeChange(entry);
                value.FreeExpiryIndex();
                entry.SetEncoding(entry.Type, DataEncoding.Table);
            }
            else if (state.IsExpired(value.EarliestExpiry))
            {
                // An expired field was found, so there may be more.
                hasMore = true;
                ExpireElements(entry, hash, maxCount);
            }
        }

        return hasMore;
    }

    /// <summary>
    /// Removes an entry's expired fields during a lookup. A read-only command or a read-only replica removes at most
    /// <see cref="MaxRemovalsPerRead"/> fields and hides the rest.
    /// </summary>
    /// <returns>The entry, or an empty entry if all of its fields have expired.</returns>
    private Entry FilterExpiredFields(Entry entry, ulong hash)
    {
        var value = (IExpiringElements)state.Objects[entry.ObjectNumber];
        if (!state.IsExpired(value.EarliestExpiry) || KeepsExpiredFields || state.IsLoading)
        {
            return entry;
        }

        if (!(state.IsReading || state.IsReadOnly))
        {
            return ExpireElements(entry, hash, int.MaxValue);
        }

        state.Observer.Hidden(this, entry.Key);
        var left = state.RemovesExpired ? ExpireElements(entry, hash, MaxRemovalsPerRead) : entry;
        if (left.IsNone || state.IsExpired(value.LatestExpiry))
        {
            return Entry.None;
        }

        if (state.IsExpired(value.EarliestExpiry))
        {
            state.HideExpired(value);
        }

        return left;
    }

    /// <summary>Removes expired fields from an entry, and deletes the key if no fields remain.</summary>
    /// <returns>The entry, or an empty entry if the key was deleted.</returns>
    private Entry ExpireElements(Entry entry, ulong hash, int maxCount)
    {
        var value = (IExpiringElements)state.Objects[entry.ObjectNumber];
        BeforeChange(entry);
        for (; maxCount > 0 && state.IsExpired(value.EarliestExpiry); maxCount--)
        {
            var name = value.RemoveEarliest();
            state.Observer.ElementExpired(this, entry.Key, name, isLast: value.AllocationCount == 0);
        }

        if (value.AllocationCount > 0)
        {
            return entry;
        }

        Drop(entry, hash);
        return Entry.None;
    }

    private void UntrackFieldTtls(Entry entry, ulong hash)
    {
        if (entry.Encoding == DataEncoding.TableWithTtls)
        {
            _withFieldTtls.Remove(entry.Block, hash);
        }
    }
}
