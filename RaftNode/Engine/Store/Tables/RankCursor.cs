using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>Represents a position in a <see cref="RankTree{TLayout}"/>. Modifying the tree invalidates the cursor.</summary>
internal unsafe struct RankCursor
{
    private RankNode* _leaf;
    private int _position;

    public RankCursor(RankNode* leaf, int position)
    {
        _leaf = leaf;
        _position = position;
    }

    /// <summary>Gets a value indicating whether the cursor has moved past either end of the tree.</summary>
    public readonly bool IsEnd => _leaf == null;

    public readonly Address Block => _leaf->Block(_position);

    public readonly double Score => _leaf->Scores[_position];

    public void MoveNext()
    {
        if (++_position == _leaf->Count)
        {
            _leaf = _leaf->Next;
            _position = 0;
        }
    }

    public void MovePrevious()
    {
        if (--_position < 0)
        {
            _leaf = _leaf->Previous;
            _position = _leaf == null ? 0 : _leaf->Count - 1;
        }
    }
}
