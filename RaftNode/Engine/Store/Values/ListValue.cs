using RaftNode.Store.Keys;
using RaftNode.Store.Packed;

namespace RaftNode.Store.Values;

/// <summary>
/// Provides access to the list value of a key. A small list is stored in a single listpack, and a large list is stored in a quicklist.
/// </summary>
/// <remarks>Modifying the list invalidates its elements, positions, and cursors.</remarks>
internal readonly struct ListValue(Entry entry, ObjectStore objects)
{
    public Entry Entry => entry;

    public long Count => IsSmall ? Small.Count : Large.Count;

    /// <summary>Gets the number of listpacks that hold the list's elements.</summary>
    public int NodeCount => IsSmall ? 1 : Large.NodeCount;

    /// <summary>Gets the total size of the list's listpacks, in bytes.</summary>
    public long NodeBytes
    {
        get
        {
            if (IsSmall)
            {
                return Small.TotalBytes;
            }

            var bytes = 0L;
            for (var i = 0; i < Large.NodeCount; i++)
            {
                bytes += Large[i].TotalBytes;
            }

            return bytes;
        }
    }

    private bool IsSmall => entry.Encoding == DataEncoding.Listpack;

    private Listpack Small => new(entry.ValueBlock);

    private Quicklist Large => (Quicklist)objects[entry.ObjectNumber];

    /// <summary>Creates an empty list under a key, replacing any existing value. The caller must add at least one element.</summary>
    public static ListValue Create(Keyspace database, in KeyLookup lookup, ReadOnlySpan<byte> key, ObjectStore objects) =>
        new(database.SetBlock(lookup, key, DataType.List, DataEncoding.Listpack, Listpack.Create().Block), objects);

    public void Push(ListEnd end, ReadOnlySpan<byte> value, StoreSettings settings)
    {
        if (IsSmall)
        {
            var small = Small;
            if (HasRoom(small, value.Length, settings))
            {
                entry.ValueBlock = small.Insert(end == ListEnd.Left ? Listpack.First : small.End, value).Block;
                return;
            }

            ConvertToQuicklist();
        }

        if (end == ListEnd.Left)
        {
            Large.PushFirst(value, settings.ListMaxListpackSize);
        }
        else
        {
            Large.PushLast(value, settings.ListMaxListpackSize);
        }
    }

    /// <summary>Returns the position of the first or last element.</summary>
    public ListPosition Seek(ListEnd end) => Seek(end == ListEnd.Left ? 0 : -1);

    /// <summary>
    /// Returns the position of the element at an index, or <see cref="ListPosition.End"/> if the index is out of range. Negative indexes
    /// count from the tail.
    /// </summary>
    public ListPosition Seek(long index)
    {
        if (!IsSmall)
        {
            return Large.Seek(index);
        }

        var lookup = Small.Seek(index);
        return lookup >= 0 ? new ListPosition(0, lookup) : ListPosition.End;
    }

    /// <summary>Returns a cursor that starts at the given position.</summary>
    public ListCursor CursorAt(ListPosition position) => IsSmall ? new ListCursor(Small, position) : new ListCursor(Large, position);

    /// <summary>Returns the element at the given position.</summary>
    public PackedElement ElementAt(ListPosition position) => IsSmall ? Small[position.Offset] : Large.ElementAt(position);

    /// <summary>Inserts a value before or after an element and returns the position of the new element.</summary>
    public ListPosition Insert(ListPosition position, ReadOnlySpan<byte> value, bool isAfter, StoreSettings settings)
    {
        if (IsSmall)
        {
            var small = Small;
            if (HasRoom(small, value.Length, settings))
            {
                var lookup = isAfter ? small.Next(position.Offset) : position.Offset;
                entry.ValueBlock = small.Insert(lookup, value).Block;
                return new ListPosition(0, lookup);
            }

            ConvertToQuicklist();
        }

        return Large.Insert(position, value, isAfter, settings.ListMaxListpackSize);
    }

    /// <summary>Replaces the element at the given position.</summary>
    public void Replace(ListPosition position, ReadOnlySpan<byte> value, StoreSettings settings)
    {
        var listpack = IsSmall ? Small : Large[position.Node];
        var others = listpack.Count - 1;
        if (others == 0 || Quicklist.CanFit(listpack.TotalBytes, others, value.Length, settings.ListMaxListpackSize))
        {
            if (IsSmall)
            {
                entry.ValueBlock = listpack.Replace(position.Offset, value).Block;
            }
            else
            {
                Large.Replace(position, value);
            }

            return;
        }

        // The new value doesn't fit in the node. Insert it and then remove the old element, so that no node exceeds its size limit.
        var cursor = CursorAt(Insert(position, value, isAfter: false, settings));
        cursor.Next();
        Remove(cursor.Position);
    }

    /// <summary>Removes an element and returns the position of the next element.</summary>
    public ListPosition Remove(ListPosition position)
    {
        if (!IsSmall)
        {
            return Large.Remove(position);
        }

        var shrunk = Small.Remove(position.Offset);
        entry.ValueBlock = shrunk.Block;
        return position.Offset < shrunk.End ? position : ListPosition.End;
    }

    /// <summary>Removes a range of elements, all of which must exist.</summary>
    public void RemoveRange(long start, long count)
    {
        if (!IsSmall)
        {
            Large.RemoveRange(start, count);
        }
        else if (count > 0)
        {
            var small = Small;
            entry.ValueBlock = small.Remove(small.Seek(start), (int)count).Block;
        }
    }

    /// <summary>Converts a quicklist that has only one node to the listpack encoding.</summary>
    public void ConvertToListpack()
    {
        if (!IsSmall && Large.NodeCount == 1)
        {
            var node = Large[0];
            Large.Release();
            objects.Remove(entry.ObjectNumber);
            entry.SetEncoding(DataType.List, DataEncoding.Listpack);
            entry.ValueBlock = node.Block;
        }
    }

    private static bool HasRoom(Listpack listpack, int added, StoreSettings settings)
    {
        var count = listpack.Count;
        return count == 0 || Quicklist.CanFit(listpack.TotalBytes, count, added, settings.ListMaxListpackSize);
    }

    private void ConvertToQuicklist()
    {
        var large = new Quicklist();
        large.Append(Small);
        entry.SetEncoding(DataType.List, DataEncoding.Quicklist);
        entry.ObjectNumber = objects.Add(large);
    }
}
