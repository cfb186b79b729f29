using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>
/// Tracks large strings that are being read in chunks while other commands run. A deleted or replaced string is kept alive until its last
/// reader finishes. Before a string is modified in place, its readers consume the remaining bytes.
/// </summary>
internal sealed class OpenStrings(IStoreObserver observer)
{
    private readonly Dictionary<Entry, Readers> _open = [];

    /// <summary>Gets the entries of all strings that are being read, including strings that have been deleted from the keyspace.</summary>
    public IReadOnlyList<Entry> Entries => _open.Count == 0 ? [] : [.. _open.Keys];

    /// <summary>Gets the memory used by deleted strings that still have readers, in bytes.</summary>
    public long RetainedBytes { get; private set; }

    /// <summary>Registers a reader of a string.</summary>
    public void Add(IStringReader reader)
    {
        if (!_open.TryGetValue(reader.Entry, out var readers))
        {
            _open.Add(reader.Entry, readers = new Readers());
        }

        readers.All.Add(reader);
    }

    /// <summary>Unregisters a reader. If the string was deleted and this was its last reader, the string is discarded.</summary>
    public void Remove(IStringReader reader)
    {
        if (_open.TryGetValue(reader.Entry, out var readers) && readers.All.Remove(reader) && readers.All.Count == 0)
        {
            _open.Remove(reader.Entry);
            if (readers.IsRetained)
            {
                RetainedBytes -= Heap.GetFootprint(reader.Entry.BlockBytes);
                observer.Discarded(new DetachedString(reader.Entry));
            }
        }
    }

    /// <summary>Returns whether an entry's string is currently being read.</summary>
    public bool Contains(Entry entry) => _open.Count > 0 && _open.ContainsKey(entry);

    /// <summary>
    /// Takes ownership of a deleted entry if it still has readers, and frees it after the last reader finishes. Returns
    /// <see langword="true"/> if ownership was taken.
    /// </summary>
    public bool TryRetain(Entry entry)
    {
        if (_open.Count == 0 || !_open.TryGetValue(entry, out var readers))
        {
            return false;
        }

        readers.IsRetained = true;
        RetainedBytes += Heap.GetFootprint(entry.BlockBytes);
        return true;
    }

    /// <summary>
    /// Makes all readers of an entry consume the rest of its string. Call this method before modifying the string in place.
    /// </summary>
    public void BeforeChange(Entry entry)
    {
        if (_open.Count > 0 && _open.Remove(entry, out var readers))
        {
            readers.All.ForEach(static reader => reader.ConsumeRemaining());
        }
    }

    private sealed class Readers
    {
        public List<IStringReader> All { get; } = [];

        /// <summary>Gets or sets a value indicating whether the string has been deleted and is kept alive only for its readers.</summary>
        public bool IsRetained { get; set; }
    }
}

/// <summary>Reads a large string in chunks.</summary>
internal interface IStringReader
{
    /// <summary>Gets the entry that holds the string.</summary>
    Entry Entry { get; }

    /// <summary>Consumes the unread part of the string. The reader must not access the string after this call returns.</summary>
    void ConsumeRemaining();
}
