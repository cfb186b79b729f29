using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>Iterates over a range of a sorted set in ascending or descending order. Modifying the set invalidates the cursor.</summary>
internal struct ZsetCursor
{
    private readonly bool _isReverse;
    private readonly PackedZset _small;
    private RankCursor _large;
    private int _offset;
    private int _left;

    /// <summary>Creates a cursor over <paramref name="count"/> members of a large sorted set.</summary>
    public ZsetCursor(RankCursor first, int count, bool isReverse)
    {
        _large = first;
        _left = count;
        _isReverse = isReverse;
    }

    /// <summary>Creates a cursor over <paramref name="count"/> members of a listpack-encoded sorted set.</summary>
    public ZsetCursor(PackedZset small, int offset, int count, bool isReverse)
    {
        _small = small;
        _offset = offset;
        _left = count;
        _isReverse = isReverse;
    }

    /// <summary>Gets a value indicating whether the cursor has reached the end of the range.</summary>
    public readonly bool IsEnd => _left == 0;

    public readonly double Score => IsSmall ? _small.ScoreAt(_offset) : _large.Score;

    private readonly bool IsSmall => !_small.Members.Block.IsNone;

    /// <summary>
    /// Returns the current member. The span references the set's memory, or <paramref name="scratch"/> if the member is integer-encoded.
    /// </summary>
    /// <param name="scratch">A buffer of <see cref="PackedElement.ScratchBytes"/> bytes.</param>
    public readonly ReadOnlySpan<byte> Member(Span<byte> scratch) =>
        IsSmall ? _small.Members[_offset].Text(scratch) : RankedSet.GetMember(_large.Block);

    public void MoveNext()
    {
        if (--_left == 0)
        {
            return;
        }

        if (IsSmall)
        {
            _offset = _isReverse ? _small.Previous(_offset) : _small.Next(_offset);
        }
        else if (_isReverse)
        {
            _large.MovePrevious();
        }
        else
        {
            _large.MoveNext();
        }
    }
}
