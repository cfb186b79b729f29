namespace RaftNode.Store.Streams;

/// <summary>Stores items sorted by their binary names and looks them up by name.</summary>
/// <typeparam name="T">The type of the items.</typeparam>
internal sealed class NameTable<T>
    where T : class, INamed
{
    private readonly List<T> _all = [];

    public IReadOnlyList<T> All => _all;

    public T? Find(ReadOnlySpan<byte> name) => Search(name) is >= 0 and var index ? _all[index] : null;

    /// <summary>Adds an item unless an item with the same name already exists.</summary>
    public bool TryAdd(T named)
    {
        var index = Search(named.Name);
        if (index >= 0)
        {
            return false;
        }

        _all.Insert(~index, named);
        return true;
    }

    public void Remove(T named) => _all.RemoveAt(Search(named.Name));

    /// <summary>Returns the index of a name, or the bitwise complement of its insertion point if it isn't found.</summary>
    private int Search(ReadOnlySpan<byte> name)
    {
        var (low, high) = (0, _all.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            var order = _all[middle].Name.AsSpan().SequenceCompareTo(name);
            if (order == 0)
            {
                return middle;
            }

            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return ~low;
    }
}

/// <summary>Represents an item that can be stored in a <see cref="NameTable{T}"/>.</summary>
internal interface INamed
{
    byte[] Name { get; }
}
