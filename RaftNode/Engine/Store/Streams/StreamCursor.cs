using RaftNode.Store.Packed;

namespace RaftNode.Store.Streams;

/// <summary>Iterates over the stream entries in a range of IDs. The stream must not be modified during iteration.</summary>
internal ref struct StreamCursor
{
    private readonly StreamNodes _nodes;
    private readonly StreamId _first;
    private readonly StreamId _last;
    private readonly bool _isReverse;
    private ReadOnlySpan<byte> _bytes;
    private StreamId _nodeId;
    private int _nodeFields;
    private int _nodeFieldsOffset;
    private int _offset;
    private int _unread;
    private int _fieldOffset;
    private bool _hasSameFields;

    /// <summary>Creates a cursor positioned before the first entry in the range, or after the last entry for reverse iteration.</summary>
    public StreamCursor(StreamNodes nodes, StreamId first, StreamId last, bool isReverse = false)
    {
        _nodes = nodes;
        _first = first;
        _last = last;
        _isReverse = isReverse;

        // Start one node away, so that the first step opens the node that may contain the starting ID, or the nearest node.
        Node = isReverse ? nodes.Find(last) + 1 : Math.Max(0, nodes.Find(first)) - 1;
    }

    /// <summary>Gets the index of the node that contains the current entry.</summary>
    public int Node { get; private set; }

    /// <summary>Gets the byte offset of the current entry within its node.</summary>
    public int EntryOffset { get; private set; }

    public StreamId Id { get; private set; }

    /// <summary>Gets the number of fields in the current entry.</summary>
    public int FieldCount { get; private set; }

    private readonly int End => _bytes.Length - 1;

    /// <summary>Advances to the next entry. Returns <see langword="false"/> if there are no more entries in the range.</summary>
    public bool MoveNext()
    {
        while (_isReverse ? TryStepBack() : TryStep())
        {
            var flags = ReadHeader();
            if (_isReverse ? Id < _first : Id > _last)
            {
                // Only a live entry ends the iteration, because deleted entries can be out of order.
                if (!flags.HasFlag(StreamFlags.Deleted))
                {
                    return false;
                }
            }
            else if (!flags.HasFlag(StreamFlags.Deleted) && Id >= _first && Id <= _last)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reads the next field-value pair of the current entry. The entry has <see cref="FieldCount"/> pairs.</summary>
    public void ReadField(out PackedElement field, out PackedElement value)
    {
        if (_hasSameFields)
        {
            field = ListpackEntry.Read(_bytes[_fieldOffset..]);
            _fieldOffset = Next(_fieldOffset);
        }
        else
        {
            field = ListpackEntry.Read(_bytes[_offset..]);
            _offset = Next(_offset);
        }

        value = ListpackEntry.Read(_bytes[_offset..]);
        _offset = Next(_offset);
        _unread--;
    }

    /// <summary>
    /// Counts the remaining entries, including the current entry, up to a limit. Nodes that lie entirely within the range are counted
    /// without reading their entries.
    /// </summary>
    public readonly int CountUpTo(int limit)
    {
        var count = 1;
        var cursor = this;
        while (count < limit)
        {
            while (cursor.TrySkipNode(limit - count, out var entries))
            {
                count += entries;
            }

            if (count == limit || !cursor.MoveNext())
            {
                break;
            }

            count++;
        }

        return count;
    }

    private static long ReadNumber(ReadOnlySpan<byte> bytes, int offset) => ListpackEntry.Read(bytes[offset..]).Number;

    private readonly int Next(int offset)
    {
        var length = ListpackEntry.Length(_bytes[offset..]);
        return offset + length + ListpackEntry.BackLengthBytes(length);
    }

    private readonly int Previous(int offset)
    {
        var length = ListpackEntry.ReadBackLength(_bytes, offset);
        return offset - length - ListpackEntry.BackLengthBytes(length);
    }

    /// <summary>
    /// Tries to skip the next node and outputs its entry count. The cursor must be moving forward and be at the end of a node, and all
    /// entries of the next node must be within the range and the limit.
    /// </summary>
    private bool TrySkipNode(int limit, out int entries)
    {
        entries = 0;
        SkipUnread();
        var node = Node + 1;
        if (_isReverse || _offset != End || node + 1 >= _nodes.Count || _nodes[node + 1].Id > _last || _nodes[node].Count > limit)
        {
            return false;
        }

        entries = _nodes[node].Count;
        Node = node;
        return true;
    }

    /// <summary>Moves to the start of the next entry, opening the next node if necessary.</summary>
    private bool TryStep()
    {
        SkipUnread();
        if (!_bytes.IsEmpty && _offset < End)
        {
            return true;
        }

        if (Node + 1 >= _nodes.Count || _nodes[Node + 1].Id > _last)
        {
            return false;
        }

        Node++;
        Open();
        return true;
    }

    /// <summary>Moves to the start of the previous entry, opening the previous node if necessary.</summary>
    private bool TryStepBack()
    {
        _unread = 0;
        var last = _bytes.IsEmpty ? 0 : Previous(EntryOffset);
        var elements = _bytes.IsEmpty ? 0 : ReadNumber(_bytes, last);
        if (elements == 0)
        {
            if (Node == 0)
            {
                return false;
            }

            Node--;
            Open();
            last = Previous(End);
            elements = ReadNumber(_bytes, last);
        }

        _offset = last;
        for (; elements > 0; elements--)
        {
            _offset = Previous(_offset);
        }

        return true;
    }

    /// <summary>Opens the current node and reads its master entry.</summary>
    private void Open()
    {
        ref readonly var node = ref _nodes[Node];
        _bytes = node.Listpack.Bytes;
        _nodeId = node.Id;
        _offset = Next(Next(Listpack.First));
        _nodeFields = (int)ReadNumber(_bytes, _offset);
        _offset = _nodeFieldsOffset = Next(_offset);
        for (var i = 0; i <= _nodeFields; i++)
        {
            _offset = Next(_offset);
        }
    }

    /// <summary>Reads the header of an entry: its flags, ID, and field count.</summary>
    private StreamFlags ReadHeader()
    {
        EntryOffset = _offset;
        var flags = (StreamFlags)ReadNumber(_bytes, _offset);
        _offset = Next(_offset);
        var milliseconds = (ulong)ReadNumber(_bytes, _offset);
        _offset = Next(_offset);
        Id = unchecked(new StreamId(_nodeId.Milliseconds + milliseconds, _nodeId.Sequence + (ulong)ReadNumber(_bytes, _offset)));
        _offset = Next(_offset);
        _hasSameFields = flags.HasFlag(StreamFlags.SameFields);
        if (_hasSameFields)
        {
            FieldCount = _nodeFields;
            _fieldOffset = _nodeFieldsOffset;
        }
        else
        {
            FieldCount = (int)ReadNumber(_bytes, _offset);
            _offset = Next(_offset);
        }

        _unread = FieldCount + 1;
        return flags;
    }

    /// <summary>Skips the unread fields of the current entry and its trailing element count.</summary>
    private void SkipUnread()
    {
        if (_unread > 0)
        {
            for (var left = 1 + ((_unread - 1) * (_hasSameFields ? 1 : 2)); left > 0; left--)
            {
                _offset = Next(_offset);
            }

            _unread = 0;
        }
    }
}
