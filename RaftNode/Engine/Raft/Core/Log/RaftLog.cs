namespace RaftNode.Raft.Core.Log;

/// <summary>
/// Represents a node's Raft log. It tracks the term of every entry after <see cref="Start"/> and caches the most recent entries in memory.
/// </summary>
/// <param name="disk">The reader for entries that are no longer in memory.</param>
internal sealed class RaftLog(ILogReader disk)
{
    private readonly TermTable _terms = new();
    private readonly EntryRing _entries = new();
    private readonly List<LogEntry> _read = [];

    /// <summary>Gets the position immediately before the first entry in the log.</summary>
    public LogPosition Start { get; private set; }

    /// <summary>Gets the position of the last entry, or <see cref="Start"/> if the log is empty.</summary>
    public LogPosition Last { get; private set; }

    /// <summary>Gets the total <see cref="LogEntry.Size"/> of the entries held in memory.</summary>
    public long CachedBytes { get; private set; }

    /// <summary>Gets the index of the first entry held in memory.</summary>
    public long FirstCached => Last.Index - _entries.Count + 1;

    /// <summary>Removes all entries and restarts the log after the specified position.</summary>
    public void Reset(LogPosition start)
    {
        Start = Last = start;
        CachedBytes = 0;
        _entries.Clear();
        _terms.Reset(start);
    }

    /// <summary>Determines whether the specified term and index match a log entry or <see cref="Start"/>.</summary>
    public bool Has(LogPosition position) =>
        position.Index >= Start.Index && position.Index <= Last.Index && _terms.TermAt(position.Index) == position.Term;

    /// <summary>
    /// Returns the term and index of an entry. The index must be between <see cref="Start"/> and <see cref="Last"/>, inclusive.
    /// </summary>
    public LogPosition GetPosition(long index)
    {
        Invariant.Assert(index >= Start.Index && index <= Last.Index, "the requested index must be within the log");
        return new LogPosition(_terms.TermAt(index), index);
    }

    /// <summary>
    /// Finds the highest position at which this log could match another log that contains the specified position. This lets the leader skip
    /// whole terms when it resolves a log conflict (Raft paper 5.3).
    /// </summary>
    /// <returns>The position, which is before <see cref="Start"/> if no remaining entry can match.</returns>
    public LogPosition FindLastPossibleMatch(LogPosition position) => position.Index < Start.Index
        ? position
        : _terms.FindLast(Math.Min(position.Index, Last.Index), position.Term);

    /// <summary>Appends an entry to the end of the log.</summary>
    public void Append(LogEntry entry)
    {
        Invariant.Assert(entry.Index == Last.Index + 1, "log entries must have consecutive indexes");
        _terms.Append(entry.Position);
        _entries.Add(entry);
        Last = entry.Position;
        CachedBytes += entry.Size;
    }

    /// <summary>
    /// Extends the log to the specified position without loading the entries into memory. All skipped entries before that position must
    /// have the same term as <see cref="Last"/>.
    /// </summary>
    public void SkipTo(LogPosition position)
    {
        Invariant.Assert(_entries.Count == 0 && position.Index > Last.Index, "skipped entries must precede the cached entries");
        _terms.Append(position);
        Last = position;
    }

    /// <summary>Removes the entry at the specified index and all later entries.</summary>
    public void TruncateFrom(long index)
    {
        Invariant.Assert(index > Start.Index && index <= Last.Index, "the truncation index must be within the log");
        while (_entries.Count > 0 && Last.Index >= index)
        {
            CachedBytes -= _entries[_entries.Count - 1].Size;
            _entries.RemoveLast();
            Last = new LogPosition(Last.Term, Last.Index - 1);
        }

        _terms.TruncateFrom(index);
        Last = new LogPosition(_terms.TermAt(index - 1), index - 1);
    }

    /// <summary>Discards the entries up to and including the specified index, which must be covered by a snapshot.</summary>
    public void Compact(long index)
    {
        var start = GetPosition(index);
        while (_entries.Count > 0 && FirstCached <= index)
        {
            RemoveFirstCached();
        }

        _terms.Compact(index);
        Start = start;
    }

    /// <summary>Evicts the oldest persisted entries from memory until the cache is within the size limit.</summary>
    /// <param name="upTo">The highest index that can be evicted.</param>
    /// <param name="maxBytes">The cache size limit, in bytes.</param>
    public void Release(long upTo, long maxBytes)
    {
        while (CachedBytes > maxBytes && _entries.Count > 0 && FirstCached <= upTo)
        {
            RemoveFirstCached();
        }
    }

    /// <summary>Returns the entry at the specified index, which must be in memory.</summary>
    public LogEntry GetCached(long index)
    {
        Invariant.Assert(index >= FirstCached && index <= Last.Index, "the requested entry must be in the log cache");
        return _entries[(int)(index - FirstCached)];
    }

    /// <summary>Reads consecutive entries from memory or disk.</summary>
    /// <param name="first">The index of the first entry to read. The index must be in the log.</param>
    /// <param name="maxBytes">The maximum total size of the entries, in bytes. The first entry is returned even if it is larger.</param>
    /// <returns>The entries, or null if the first entry can't be read from disk.</returns>
    public LogEntry[]? Read(long first, long maxBytes) => first >= FirstCached ? ReadCached(first, maxBytes) : ReadDisk(first, maxBytes);

    private LogEntry[] ReadCached(long first, long maxBytes)
    {
        var offset = (int)(first - FirstCached);
        var bytes = 0L;
        var count = 0;
        while (offset + count < _entries.Count)
        {
            bytes += _entries[offset + count].Size;
            if (bytes > maxBytes && count > 0)
            {
                break;
            }

            count++;
        }

        var entries = new LogEntry[count];
        for (var i = 0; i < count; i++)
        {
            entries[i] = _entries[offset + i];
        }

        return entries;
    }

    private LogEntry[]? ReadDisk(long first, long maxBytes)
    {
        _read.Clear();
        if (!disk.TryRead(first, FirstCached - 1, maxBytes, _read) || _read.Count == 0)
        {
            return null;
        }

        for (var i = 0; i < _read.Count; i++)
        {
            Invariant.Assert(_read[i].Index == first + i && Has(_read[i].Position), "entries read from disk must match the log");
        }

        var entries = _read.ToArray();
        _read.Clear();
        return entries;
    }

    private void RemoveFirstCached()
    {
        CachedBytes -= _entries[0].Size;
        _entries.RemoveFirst();
    }
}
