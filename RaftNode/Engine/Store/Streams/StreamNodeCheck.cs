using RaftNode.Store.Packed;

namespace RaftNode.Store.Streams;

/// <summary>Looks whether a listpack of unknown origin is a node of a stream through and through.</summary>
internal ref struct StreamNodeCheck
{
    /// <summary>The highest number that a listpack has in a byte of its own.</summary>
    private const byte MaxByteNumber = 0x7f;

    private readonly Listpack _listpack;
    private int _place;
    private bool _isDamaged;

    private StreamNodeCheck(Listpack listpack)
    {
        _listpack = listpack;
        _place = Listpack.First;
    }

    /// <summary>Counts the entries of a node, without the deleted ones; null when the listpack is no node.</summary>
    /// <param name="id">The id of the node.</param>
    /// <param name="listpack">A listpack that is whole.</param>
    /// <param name="last">The last id before it; that of its last entry afterwards.</param>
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
        // An entry is deleted by a bit of this byte, which has to be the flags themselves: a small number may be written in a longer way.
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

    /// <summary>A number of something that the listpack has.</summary>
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
