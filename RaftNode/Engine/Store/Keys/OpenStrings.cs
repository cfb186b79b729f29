using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>
/// Long strings that are read piece by piece while commands go on. One that is removed or replaced meanwhile is kept until its last reader
/// has all of it; before one changes where it is, its readers take what is left.
/// </summary>
internal sealed class OpenStrings(IStoreObserver observer)
{
    private readonly Dictionary<Entry, Readers> _open = [];

    /// <summary>The entries of the strings, those that are gone from the data included.</summary>
    public IReadOnlyList<Entry> Entries => _open.Count == 0 ? [] : [.. _open.Keys];

    /// <summary>The bytes of the strings that were removed from the data.</summary>
    public long KeptBytes { get; private set; }

    /// <summary>Adds a reader of a string.</summary>
    public void Add(IStringReader reader)
    {
        if (!_open.TryGetValue(reader.Entry, out var readers))
        {
            _open.Add(reader.Entry, readers = new Readers());
        }

        readers.All.Add(reader);
    }

    /// <summary>Removes a reader of a string.</summary>
    public void Remove(IStringReader reader)
    {
        if (_open.TryGetValue(reader.Entry, out var readers) && readers.All.Remove(reader) && readers.All.Count == 0)
        {
            _open.Remove(reader.Entry);
            if (readers.IsKept)
            {
                KeptBytes -= Heap.Taken(reader.Entry.BlockBytes);
                observer.Discarded(new DetachedString(reader.Entry));
            }
        }
    }

    /// <summary>Whether the string of an entry has a reader.</summary>
    public bool Has(Entry entry) => _open.Count > 0 && _open.ContainsKey(entry);

    /// <summary>Takes over a removed entry if it still has readers, and frees it after the last one. Returns whether it did.</summary>
    public bool Keeps(Entry entry)
    {
        if (_open.Count == 0 || !_open.TryGetValue(entry, out var readers))
        {
            return false;
        }

        readers.IsKept = true;
        KeptBytes += Heap.Taken(entry.BlockBytes);
        return true;
    }

    /// <summary>The bytes of an entry are about to change.</summary>
    public void BeforeChange(Entry entry)
    {
        if (_open.Count > 0 && _open.Remove(entry, out var readers))
        {
            readers.All.ForEach(static reader => reader.TakeRest());
        }
    }

    private sealed class Readers
    {
        public List<IStringReader> All { get; } = [];

        /// <summary>Whether only its readers still hold the string.</summary>
        public bool IsKept { get; set; }
    }
}

/// <summary>Reads a long string piece by piece.</summary>
internal interface IStringReader
{
    /// <summary>The entry that has the string.</summary>
    Entry Entry { get; }

    /// <summary>Takes all that is left: the string is there no longer than this call.</summary>
    void TakeRest();
}
