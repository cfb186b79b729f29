namespace RaftNode.Raft.Core.Log;

/// <summary>The log of a member: positions of all entries above <see cref="Start"/>, and in memory those that were added last.</summary>
/// <param name="disk">Reads the entries that have left memory.</param>
internal sealed class RaftLog(ILogReader disk)
{
    private readonly TermTable _terms = new();
    private readonly EntryRing _entries = new();
    private readonly List<LogEntry> _read = [];

    /// <summary>The position before the first entry.</summary>
    public LogPosition Start { get; private set; }

    /// <summary>The position of the last entry; <see cref="Start"/> when there is none.</summary>
    public LogPosition Last { get; private set; }

    /// <summary>The size of the entries in memory, by <see cref="LogEntry.Size"/>.</summary>
    public long CachedBytes { get; private set; }

    /// <summary>The index of the first entry in memory.</summary>
    public long FirstCached => Last.Index - _entries.Count + 1;

    /// <summary>Begins anew without entries.</summary>
    public void Reset(LogPosition start)
    {
        Start = Last = start;
        CachedBytes = 0;
        _entries.Clear();
        _terms.Reset(start);
    }

    /// <summary>Whether there is an entry, or <see cref="Start"/>, at this very position.</summary>
    public bool Has(LogPosition position) =>
        position.Index >= Start.Index && position.Index <= Last.Index && _terms.TermAt(position.Index) == position.Term;

    /// <summary>The position of an index from <see cref="Start"/> to <see cref="Last"/>.</summary>
    public LogPosition PositionOf(long index)
    {
        Invariant.Holds(index >= Start.Index && index <= Last.Index, "the term of an entry that the log does not have is not asked for");
        return new LogPosition(_terms.TermAt(index), index);
    }

    /// <summary>
    /// The highest position up to which this log and one that has the position given can be the same (Raft paper 5.3, the back-up by
    /// terms).
    /// </summary>
    /// <returns>A position before <see cref="Start"/> if no remaining entry of this log can match.</returns>
    public LogPosition HighestCommon(LogPosition position) => position.Index < Start.Index
        ? position
        : _terms.LastUpTo(Math.Min(position.Index, Last.Index), position.Term);

    /// <summary>Takes the next entry.</summary>
    public void Append(LogEntry entry)
    {
        Invariant.Holds(entry.Index == Last.Index + 1, "entries follow each other");
        _terms.Append(entry.Position);
        _entries.Add(entry);
        Last = entry.Position;
        CachedBytes += entry.Size;
    }

    /// <summary>Extends the log with entries that are on disk only. All but the last have the term of <see cref="Last"/>.</summary>
    public void SkipTo(LogPosition position)
    {
        Invariant.Holds(_entries.Count == 0 && position.Index > Last.Index, "entries on disk precede those in memory");
        _terms.Append(position);
        Last = position;
    }

    /// <summary>Drops the entry at this index and all that follow.</summary>
    public void TruncateFrom(long index)
    {
        Invariant.Holds(index > Start.Index && index <= Last.Index, "only entries that are there are truncated");
        while (_entries.Count > 0 && Last.Index >= index)
        {
            CachedBytes -= _entries[_entries.Count - 1].Size;
            _entries.RemoveLast();
            Last = new LogPosition(Last.Term, Last.Index - 1);
        }

        _terms.TruncateFrom(index);
        Last = new LogPosition(_terms.TermAt(index - 1), index - 1);
    }

    /// <summary>Gives up the entries up to this index: a snapshot has their effect.</summary>
    public void Compact(long index)
    {
        var start = PositionOf(index);
        while (_entries.Count > 0 && FirstCached <= index)
        {
            RemoveFirstCached();
        }

        _terms.Compact(index);
        Start = start;
    }

    /// <summary>Lets entries leave memory from the oldest on while they take too much; the disk has them.</summary>
    /// <param name="upTo">The highest index that may leave memory.</param>
    /// <param name="maxBytes">The most bytes that may stay.</param>
    public void Release(long upTo, long maxBytes)
    {
        while (CachedBytes > maxBytes && _entries.Count > 0 && FirstCached <= upTo)
        {
            RemoveFirstCached();
        }
    }

    /// <summary>An entry that is in memory.</summary>
    public LogEntry Cached(long index)
    {
        Invariant.Holds(index >= FirstCached && index <= Last.Index, "an entry that is still needed is in memory");
        return _entries[(int)(index - FirstCached)];
    }

    /// <summary>Entries that follow each other, from memory or from the disk.</summary>
    /// <param name="first">The index of the first, which the log has.</param>
    /// <param name="maxBytes">The most bytes of entries: it ends before the entry that would exceed them, but not before the first.</param>
    /// <returns>Null when the disk should have the first and does not give it.</returns>
    public LogEntry[]? Read(long first, long maxBytes) => first >= FirstCached ? ReadCached(first, maxBytes) : ReadDisk(first, maxBytes);

    private LogEntry[] ReadCached(long first, long maxBytes)
    {
        var place = (int)(first - FirstCached);
        var bytes = 0L;
        var count = 0;
        while (place + count < _entries.Count)
        {
            bytes += _entries[place + count].Size;
            if (bytes > maxBytes && count > 0)
            {
                break;
            }

            count++;
        }

        var entries = new LogEntry[count];
        for (var i = 0; i < count; i++)
        {
            entries[i] = _entries[place + i];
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
            Invariant.Holds(_read[i].Index == first + i && Has(_read[i].Position), "the disk has the entries that it was given");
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
