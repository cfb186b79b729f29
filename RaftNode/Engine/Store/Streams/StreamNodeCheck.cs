using RaftNode.Store.Packed;

namespace RaftNode.Store.Streams;

/// <summary>Validates that an untrusted listpack is a well-formed stream node.</summary>
internal ref struct StreamNodeCheck
{
    /// <summary>The largest integer that a listpack encodes in a single byte.</summary>
    private const byte MaxByteNumber = 0x7f;

    private readonly Listpack _listpack;
    private int _place;
    private bool _isDamaged;

    private StreamNodeCheck(Listpack listpack)
    {
        _listpack = listpack;
        _place = Listpack.First;
    }

    /// <summary>
    /// Validates a node and returns its number of live entries, or <see langword="null"/> if the listpack isn't a valid stream node.
    /// </summary>
    /// <param name="id">The ID of the node.</param>
    /// <param name="listpack">A listpack whose structure has already been validated.</param>
    /// <param name="last">On input, the last ID before this node. On output, the ID of the node's last live entry.</param>
    public static long? CountOf(StreamId id, Listpack listpack, ref StreamId last)
    {
        var check = new StreamNodeCheck(listpack);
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
        while (!check._isDamaged && check._place < listpack.End)
        {
            var flags = check.ReadEntry(node, fields, out var entry);
            all++;
            if (!flags.HasFlag(StreamFlags.Deleted))
            {
                check._isDamaged |= entry < id || (entry <= last && last != StreamId.Zero);
                last = entry;
                present++;
            }
        }

        return !check._isDamaged && present == count && all == count + deleted && all > 0 ? present : null;
    }

    private StreamFlags ReadEntry(StreamNode node, long nodeFields, out StreamId id)
    {
        // Require the single-byte encoding for the flags, because deleting an entry sets a bit in this byte directly.
        _isDamaged |= _listpack.Block.Field<byte>(_place) > MaxByteNumber;
        var flags = (StreamFlags)ReadNumber();
        _isDamaged |= (flags & ~(StreamFlags.Deleted | StreamFlags.SameFields)) != StreamFlags.None;
        var milliseconds = ReadNumber();
        id = node.IdOf(milliseconds, ReadNumber());
        var hasSameFields = flags.HasFlag(StreamFlags.SameFields);
        var fields = hasSameFields ? nodeFields : ReadCount();
        Skip(hasSameFields ? fields : 2 * fields);
        _isDamaged |= ReadNumber() != (hasSameFields ? 3 + fields : 4 + (2 * fields));
        return flags;
    }

    /// <summary>Reads a count, and marks the node as corrupt if the count is negative or exceeds the size of the listpack.</summary>
    private long ReadCount()
    {
        var count = ReadNumber();
        _isDamaged |= count < 0 || count > _listpack.TotalBytes;
        return _isDamaged ? 0 : count;
    }

    private long ReadNumber()
    {
        if (_isDamaged || _place >= _listpack.End || !_listpack[_place].IsNumber)
        {
            _isDamaged = true;
            return -1;
        }

        var number = _listpack[_place].Number;
        _place = _listpack.Next(_place);
        return number;
    }

    private void Skip(long elements)
    {
        for (; elements > 0 && _place < _listpack.End; elements--)
        {
            _place = _listpack.Next(_place);
        }

        _isDamaged |= elements > 0;
    }
}
