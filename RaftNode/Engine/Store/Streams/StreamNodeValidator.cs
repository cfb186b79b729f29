using RaftNode.Store.Packed;

namespace RaftNode.Store.Streams;

/// <summary>Validates that an untrusted listpack is a well-formed stream node.</summary>
internal ref struct StreamNodeValidator
{
    /// <summary>The largest integer that a listpack encodes in a single byte.</summary>
    private const byte MaxByteNumber = 0x7f;

    private readonly Listpack _listpack;
    private int _offset;
    private bool _isCorrupt;

    private StreamNodeValidator(Listpack listpack)
    {
        _listpack = listpack;
        _offset = Listpack.First;
    }

    /// <summary>
    /// Validates a node and returns its number of live entries, or <see langword="null"/> if the listpack isn't a valid stream node.
    /// </summary>
    /// <param name="id">The ID of the node.</param>
    /// <param name="listpack">A listpack whose structure has already been validated.</param>
    /// <param name="last">On input, the last ID before this node. On output, the ID of the node's last live entry.</param>
    public static long? ValidateAndCount(StreamId id, Listpack listpack, ref StreamId last)
    {
        var check = new StreamNodeValidator(listpack);
        var count = check.ReadCount();
        var deleted = check.ReadCount();
        var fields = check.ReadCount();
        check.Skip(fields);
        if (check.ReadNumber() != 0)
        {
            return null;
        }

        var node = StreamNode.From(id, listpack);
        var (present, all) = (0L, 0L);
        while (!check._isCorrupt && check._offset < listpack.End)
        {
            var flags = check.ReadEntry(node, fields, out var entry);
            all++;
            if (!flags.HasFlag(StreamFlags.Deleted))
            {
                check._isCorrupt |= entry < id || (entry <= last && last != StreamId.Zero);
                last = entry;
                present++;
            }
        }

        return !check._isCorrupt && present == count && all == count + deleted && all > 0 ? present : null;
    }

    private StreamFlags ReadEntry(StreamNode node, long nodeFields, out StreamId id)
    {
        // Require the single-byte encoding for the flags, because deleting an entry sets a bit in this byte directly.
        _isCorrupt |= _listpack.Block.Field<byte>(_offset) > MaxByteNumber;
        var flags = (StreamFlags)ReadNumber();
        _isCorrupt |= (flags & ~(StreamFlags.Deleted | StreamFlags.SameFields)) != StreamFlags.None;
        var milliseconds = ReadNumber();
        id = node.GetEntryId(milliseconds, ReadNumber());
        var hasSameFields = flags.HasFlag(StreamFlags.SameFields);
        var fields = hasSameFields ? nodeFields : ReadCount();
        Skip(hasSameFields ? fields : 2 * fields);
        _isCorrupt |= ReadNumber() != (hasSameFields ? 3 + fields : 4 + (2 * fields));
        return flags;
    }

    /// <summary>Reads a count, and marks the node as corrupt if the count is negative or exceeds the size of the listpack.</summary>
    private long ReadCount()
    {
        var count = ReadNumber();
        _isCorrupt |= count < 0 || count > _listpack.TotalBytes;
        return _isCorrupt ? 0 : count;
    }

    private long ReadNumber()
    {
        if (_isCorrupt || _offset >= _listpack.End || !_listpack[_offset].IsNumber)
        {
            _isCorrupt = true;
            return -1;
        }

        var number = _listpack[_offset].Number;
        _offset = _listpack.Next(_offset);
        return number;
    }

    private void Skip(long elements)
    {
        for (; elements > 0 && _offset < _listpack.End; elements--)
        {
            _offset = _listpack.Next(_offset);
        }

        _isCorrupt |= elements > 0;
    }
}
