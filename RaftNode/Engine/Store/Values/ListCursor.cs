using RaftNode.Store.Packed;

namespace RaftNode.Store.Values;

/// <summary>Iterates over the elements of a list. The list must not be modified during iteration.</summary>
internal ref struct ListCursor
{
    private readonly Quicklist? _nodes;
    private ReadOnlySpan<byte> _bytes;
    private int _node;
    private int _offset;

    /// <summary>Creates a cursor over a list that is stored in a single listpack.</summary>
    public ListCursor(Listpack listpack, ListPosition position)
    {
        _bytes = listpack.Bytes;
        (_node, _offset) = (position.Node, position.Offset);
    }

    public ListCursor(Quicklist nodes, ListPosition position)
    {
        _nodes = nodes;
        (_node, _offset) = (position.Node, position.Offset);
        _bytes = IsEnd ? default : nodes[_node].Bytes;
    }

    /// <summary>Gets a value indicating whether the cursor has moved past either end of the list.</summary>
    public readonly bool IsEnd => _node < 0;

    public readonly ListPosition Position => new(_node, _offset);

    public readonly PackedElement Current => ListpackEntry.Read(_bytes[_offset..]);

    /// <summary>Moves to the next element.</summary>
    public void Next()
    {
        var length = ListpackEntry.Length(_bytes[_offset..]);
        _offset += length + ListpackEntry.BackLengthBytes(length);
        if (_offset < _bytes.Length - 1)
        {
            return;
        }

        if (_node + 1 < (_nodes?.NodeCount ?? 1))
        {
            _bytes = _nodes![++_node].Bytes;
            _offset = Listpack.First;
        }
        else
        {
            _node = ListPosition.End.Node;
        }
    }

    /// <summary>Moves to the previous element.</summary>
    public void Previous()
    {
        if (_offset > Listpack.First)
        {
            StepBack();
        }
        else if (_node-- > 0)
        {
            _bytes = _nodes![_node].Bytes;
            _offset = _bytes.Length - 1;
            StepBack();
        }
    }

    private void StepBack()
    {
        var length = ListpackEntry.ReadBackLength(_bytes, _offset);
        _offset -= length + ListpackEntry.BackLengthBytes(length);
    }
}
