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
    private const int RemovedByReaders = 64;

    private HashIndex<EntryLayout> _withTimes = new();

    /// <summary>
    /// Gets a value indicating whether lookups keep expired fields. This is used for data that is loaded into a temporary keyspace, which
    /// has no observer to report the removals to.
    /// </summary>
    public bool KeepsEnded { get; init; }

    /// <summary>Gets the number of keys that have, or recently had, fields with a TTL.</summary>
    public int WithTimesCount => _withTimes.Count;

    /// <summary>
    /// Scans the keys that are counted in <see cref="WithTimesCount"/>, using the same cursor semantics as <see cref="Scan"/>.
    /// </summary>
    public ulong ScanWithTimes(ulong cursor, List<Address> visited) => _withTimes.Scan(cursor, visited);

    /// <summary>Registers an entry for field expiration. Call this method after setting a TTL on one of the entry's fields.</summary>
    public void NoteTimes(Entry entry)
    {
        if (entry.Encoding != DataEncoding.TableWithTimes)
        {
            entry.Become(entry.Type, DataEncoding.TableWithTimes);
            _withTimes.Add(entry.Block, HashIndex<EntryLayout>.HashOf(entry.Key));
        }
    }

    /// <summary>Removes expired fields from the given entries and returns whether more expired fields may remain.</summary>
    /// <param name="blocks">The entries returned by <see cref="ScanWithTimes"/>.</param>
    /// <param name="most">The maximum number of fields to remove from each entry.</param>
    public bool ExpireElements(List<Address> blocks, int most)
    {
        var hasMore = false;
        foreach (var entry in blocks.Select(block => new Entry(block)))
        {
            var hash = HashIndex<EntryLayout>.HashOf(entry.Key);
            var value = (ITimedValue)state.Objects[entry.ObjectNumber];
            if (value.FirstEnd == long.MaxValue)
            {
                _withTimes.Remove(entry.Block, hash);
                BeforeChange(entry);
                value.ForgetTimes();
                entry.Become(entry.Type, DataEncoding.Table);
            }
            else if (state.IsOver(value.FirstEnd))
            {
                // An expired field was found, so there may be more.
                hasMore = true;
                ExpireElements(entry, hash, most);
            }
        }

        return hasMore;
    }

    /// <summary>Removes an entry's expired fields during a lookup, or hides them if the command is read-only.</summary>
    /// <returns>The entry, or an empty entry if all of its fields have expired.</returns>
    private Entry WithoutEnded(Entry entry, ulong hash)
    {
        var value = (ITimedValue)state.Objects[entry.ObjectNumber];
        if (!state.IsOver(value.FirstEnd) || KeepsEnded || state.IsLoading)
        {
            return entry;
        }

        if (!(state.IsReading || state.IsReadOnly))
        {
            return ExpireElements(entry, hash, int.MaxValue);
        }

        state.Observer.Hidden(this, entry.Key);
        var left = state.RemovesExpired ? ExpireElements(entry, hash, RemovedByReaders) : entry;
        if (left.IsNone || state.IsOver(value.LastEnd))
        {
            return Entry.None;
        }

        if (state.IsOver(value.FirstEnd))
        {
            state.HideEnded(value);
        }

        return left;
    }

    /// <summary>Removes expired fields from an entry, and deletes the key if no fields remain.</summary>
    /// <returns>The entry, or an empty entry if the key was deleted.</returns>
    private Entry ExpireElements(Entry entry, ulong hash, int most)
    {
        var value = (ITimedValue)state.Objects[entry.ObjectNumber];
        BeforeChange(entry);
        for (; most > 0 && state.IsOver(value.FirstEnd); most--)
        {
            var name = value.RemoveFirst();
            state.Observer.ElementExpired(this, entry.Key, name, isLast: value.Pieces == 0);
        }

        if (value.Pieces > 0)
        {
            return entry;
        }

        Drop(entry, hash);
        return Entry.None;
    }

    private void ForgetTimes(Entry entry, ulong hash)
    {
        if (entry.Encoding == DataEncoding.TableWithTimes)
        {
            _withTimes.Remove(entry.Block, hash);
        }
    }
}
