using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <content>The expiry of elements. A lookup returns a key without its expired elements.</content>
internal sealed partial class Keyspace
{
    /// <summary>
    /// The most elements that a command removes which only reads. The others are hidden from it: the expiry cycle has the time to remove
    /// them.
    /// </summary>
    private const int RemovedByReaders = 64;

    private HashIndex<EntryLayout> _withTimes = new();

    /// <summary>Whether expired elements stay. Data that is read aside has no observer yet to report their removal to.</summary>
    public bool KeepsEnded { get; init; }

    /// <summary>The number of keys with elements that end by themselves, or that had some of late.</summary>
    public int WithTimesCount => _withTimes.Count;

    /// <summary>Visits the keys that <see cref="WithTimesCount"/> counts, as <see cref="Scan"/> does all keys.</summary>
    public ulong ScanWithTimes(ulong cursor, List<Address> visited) => _withTimes.Scan(cursor, visited);

    /// <summary>An element of an entry was given an end.</summary>
    public void NoteTimes(Entry entry)
    {
        if (entry.Encoding != DataEncoding.TableWithTimes)
        {
            entry.Become(entry.Type, DataEncoding.TableWithTimes);
            _withTimes.Add(entry.Block, HashIndex<EntryLayout>.HashOf(entry.Key));
        }
    }

    /// <summary>Removes the elements of some entries that have ended, and answers whether there may be more.</summary>
    /// <param name="blocks">The entries, from <see cref="ScanWithTimes"/>.</param>
    /// <param name="most">The most elements of each that are removed.</param>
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
                // Where one had ended there may be others.
                hasMore = true;
                ExpireElements(entry, hash, most);
            }
        }

        return hasMore;
    }

    /// <summary>The entry as a lookup returns it: expired elements are removed, or hidden from a read.</summary>
    /// <returns>The entry, or none where nothing is left.</returns>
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

    /// <summary>Removes elements that have ended, and the key with the last of them.</summary>
    /// <returns>The entry, or none.</returns>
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
