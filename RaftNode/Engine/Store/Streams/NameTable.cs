namespace RaftNode.Store.Streams;

/// <summary>Finds things by names of bytes, and lists them in the order of the names.</summary>
/// <typeparam name="T">The type of the named items.</typeparam>
internal sealed class NameTable<T>
    where T : class, INamed
{
    private readonly List<T> _all = [];

    public IReadOnlyList<T> All => _all;

    public T? Find(ReadOnlySpan<byte> name) => Search(name) is >= 0 and var index ? _all[index] : null;

    /// <summary>Adds one, unless there is one of that name.</summary>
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

    /// <summary>The index of a name, or the complement of where it would be.</summary>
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

/// <summary>An item that a name table finds by its name.</summary>
internal interface INamed
{
    byte[] Name { get; }
}
