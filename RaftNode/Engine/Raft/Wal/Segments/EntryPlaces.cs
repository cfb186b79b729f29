using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>
/// The places on the disk of the entries that the log has: a place now and then, from which on entries follow each other.
/// </summary>
/// <remarks>
/// Any thread may ask while one changes it. There is a place for the first entry of a segment, of a term and after a truncation, so behind
/// a place entries follow each other up to that of the next one, with nothing void between them.
/// </remarks>
/// <param name="spacing">A place for as many bytes of a segment.</param>
internal sealed class EntryPlaces(int spacing)
{
    private readonly Lock _lock = new();
    private readonly List<EntryPlace> _places = [];
    private LogPosition _base;
    private LogPosition _last;
    private bool _isCut;

    /// <summary>The bytes of a segment between two places, which is the size of one read in a search.</summary>
    public int Spacing { get; } = spacing;

    /// <summary>The position before the first entry.</summary>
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

    /// <summary>The position of the last entry, or <see cref="Base"/>.</summary>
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

    /// <summary>An entry follows the last one.</summary>
    public void Append(EntryPlace place)
    {
        lock (_lock)
        {
            if (_isCut || _places is not [.., var previous]
                || previous.Position.Term != place.Position.Term
                || previous.Segment != place.Segment
                || place.Offset - previous.Offset >= Spacing)
            {
                _places.Add(place);
                _isCut = false;
            }

            _last = place.Position;
        }
    }

    /// <summary>Entries from an index on, which is above the base, are void.</summary>
    public void Truncate(long index)
    {
        lock (_lock)
        {
            if (index > _last.Index)
            {
                return;
            }

            _places.RemoveRange(FirstAbove(index - 1), _places.Count - FirstAbove(index - 1));
            _last = index - 1 == _base.Index ? _base : new LogPosition(_places[^1].Position.Term, index - 1);
            _isCut = true;
        }
    }

    /// <summary>The log is empty and begins after a position.</summary>
    public void Reset(LogPosition position)
    {
        lock (_lock)
        {
            _places.Clear();
            _base = position;
            _last = position;
            _isCut = true;
        }
    }

    /// <summary>Entries up to a position, which the log has, are gone.</summary>
    public void Compact(LogPosition position)
    {
        lock (_lock)
        {
            _places.RemoveRange(0, FirstAbove(position.Index));
            _base = position;
        }
    }

    /// <summary>The position of the entry with an index, or the base; null when the log has none.</summary>
    public LogPosition? PositionOf(long index)
    {
        lock (_lock)
        {
            return index == _base.Index ? _base
                : index > _base.Index && index <= _last.Index ? new LogPosition(_places[FirstAbove(index) - 1].Position.Term, index)
                : null;
        }
    }

    /// <summary>Finds the place at which the search for an entry starts, and the last entry that can be found from there.</summary>
    public bool TryFind(long index, out EntryPlace place, out long last)
    {
        lock (_lock)
        {
            place = default;
            last = 0;
            if (index <= _base.Index || index > _last.Index)
            {
                return false;
            }

            var next = FirstAbove(index);
            place = _places[next - 1];
            last = next < _places.Count ? _places[next].Position.Index - 1 : _last.Index;
            return true;
        }
    }

    /// <summary>The number of the first place whose entry is above an index.</summary>
    private int FirstAbove(long index)
    {
        var low = 0;
        var high = _places.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _places[middle].Position.Index > index ? (low, middle) : (middle + 1, high);
        }

        return low;
    }
}
