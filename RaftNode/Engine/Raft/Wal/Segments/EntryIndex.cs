using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>A sparse index that maps log indexes to locations in the WAL segments.</summary>
/// <remarks>
/// This class is thread-safe. The first entry of each segment, of each term and after each truncation is always indexed. As a result, the
/// entries between two indexed locations are consecutive and have the same term.
/// </remarks>
/// <param name="spacing">The approximate distance between indexed locations, in bytes.</param>
internal sealed class EntryIndex(int spacing)
{
    private readonly Lock _lock = new();
    private readonly List<EntryLocation> _locations = [];
    private LogPosition _base;
    private LogPosition _last;
    private bool _isTruncated;

    /// <summary>
    /// Gets the approximate distance between indexed locations, in bytes. This is also the size of a read during a lookup.
    /// </summary>
    public int Spacing { get; } = spacing;

    /// <summary>Gets the position immediately before the first entry in the WAL.</summary>
    public LogPosition Base
    {
        get
        {
            lock (_lock)
            {
                return _base;
            }
        }
    }

    /// <summary>Gets the position of the last entry, or <see cref="Base"/> if the WAL is empty.</summary>
    public LogPosition Last
    {
        get
        {
            lock (_lock)
            {
                return _last;
            }
        }
    }

    /// <summary>Records a newly appended entry, and adds its location to the index if needed.</summary>
    public void Append(EntryLocation location)
    {
        lock (_lock)
        {
            if (_isTruncated || _locations is not [.., var previous]
                || previous.Position.Term != location.Position.Term
                || previous.Segment != location.Segment
                || location.Offset - previous.Offset >= Spacing)
            {
                _locations.Add(location);
                _isTruncated = false;
            }

            _last = location.Position;
        }
    }

    /// <summary>
    /// Removes the entry at the specified log index and all later entries. The log index must be greater than that of <see cref="Base"/>.
    /// </summary>
    public void Truncate(long index)
    {
        lock (_lock)
        {
            if (index > _last.Index)
            {
                return;
            }

            _locations.RemoveRange(FirstAbove(index - 1), _locations.Count - FirstAbove(index - 1));
            _last = index - 1 == _base.Index ? _base : new LogPosition(_locations[^1].Position.Term, index - 1);
            _isTruncated = true;
        }
    }

    /// <summary>Removes all entries and restarts the log after the specified position.</summary>
    public void Reset(LogPosition position)
    {
        lock (_lock)
        {
            _locations.Clear();
            _base = position;
            _last = position;
            _isTruncated = true;
        }
    }

    /// <summary>Removes the entries up to and including the specified position, which must be in the log.</summary>
    public void Compact(LogPosition position)
    {
        lock (_lock)
        {
            _locations.RemoveRange(0, FirstAbove(position.Index));
            _base = position;
        }
    }

    /// <summary>
    /// Returns the position of the entry at the specified log index, or null if the log index is before <see cref="Base"/> or after
    /// <see cref="Last"/>.
    /// </summary>
    public LogPosition? GetPosition(long index)
    {
        lock (_lock)
        {
            return index == _base.Index ? _base
                : index > _base.Index && index <= _last.Index ? new LogPosition(_locations[FirstAbove(index) - 1].Position.Term, index)
                : null;
        }
    }

    /// <summary>
    /// Finds the nearest indexed location at or before an entry, and the last entry that can be read sequentially from that location.
    /// </summary>
    public bool TryFind(long index, out EntryLocation location, out long last)
    {
        lock (_lock)
        {
            location = default;
            last = 0;
            if (index <= _base.Index || index > _last.Index)
            {
                return false;
            }

            var next = FirstAbove(index);
            location = _locations[next - 1];
            last = next < _locations.Count ? _locations[next].Position.Index - 1 : _last.Index;
            return true;
        }
    }

    /// <summary>Performs a binary search for the first indexed location whose log index is greater than the specified value.</summary>
    private int FirstAbove(long index)
    {
        var low = 0;
        var high = _locations.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _locations[middle].Position.Index > index ? (low, middle) : (middle + 1, high);
        }

        return low;
    }
}
