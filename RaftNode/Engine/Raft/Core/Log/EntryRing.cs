using System.Numerics;

namespace RaftNode.Raft.Core.Log;

/// <summary>
/// A growable ring buffer of log entries. It supports appending, removing from either end, and constant-time access by index.
/// </summary>
internal sealed class EntryRing
{
    private const int InitialCapacity = 64;

    private LogEntry?[] _entries = new LogEntry?[InitialCapacity];
    private int _first;

    public int Count { get; private set; }

    /// <summary>Gets the entry at the specified zero-based offset from the start of the buffer.</summary>
    public LogEntry this[int offset] => _entries[(_first + offset) & (_entries.Length - 1)]!;

    public void Add(LogEntry entry)
    {
        if (Count == _entries.Length)
        {
            Grow();
        }

        _entries[(_first + Count) & (_entries.Length - 1)] = entry;
        Count++;
    }

    public void RemoveFirst()
    {
        _entries[_first] = null;
        _first = (_first + 1) & (_entries.Length - 1);
        Count--;
    }

    public void RemoveLast()
    {
        Count--;
        _entries[(_first + Count) & (_entries.Length - 1)] = null;
    }

    public void Clear()
    {
        Array.Clear(_entries);
        _first = 0;
        Count = 0;
    }

    private void Grow()
    {
        var entries = new LogEntry?[BitOperations.RoundUpToPowerOf2((uint)_entries.Length + 1)];
        for (var i = 0; i < Count; i++)
        {
            entries[i] = this[i];
        }

        _entries = entries;
        _first = 0;
    }
}
