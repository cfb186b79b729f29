using System.Numerics;
using System.Runtime.CompilerServices;
using RaftNode.Store.Values;

namespace RaftNode.Store.Streams;

/// <summary>Holds the nodes of a stream, sorted by ID.</summary>
/// <remarks>
/// The nodes are kept in a ring buffer, so appending and removing the first node take constant time. Lookups use binary search.
/// </remarks>
internal sealed class StreamNodes
{
    private const int InitialCapacity = 2;

    /// <summary>The ratio of capacity to node count at which the ring buffer shrinks.</summary>
    private const int ShrinkFactor = 8;

    private StreamNode[] _nodes = new StreamNode[InitialCapacity];
    private int _first;
    private INodeSnapshot? _snapshot;

    public int Count { get; private set; }

    /// <summary>Gets the memory used by the ring buffer in bytes, excluding the listpacks of the nodes.</summary>
    public long MemoryUsage => _nodes.Length * (long)Unsafe.SizeOf<StreamNode>();

    /// <summary>Gets a read-only reference to the node at the given index.</summary>
    public ref readonly StreamNode this[int number] => ref NodeAt(number);

    /// <summary>Returns a writable reference to a node. If a snapshot still needs to read the node, the node is copied first.</summary>
    public ref StreamNode GetWritable(int number)
    {
        ref var node = ref NodeAt(number);
        if (IsRetained(ref node))
        {
            node = node.Copy();
        }

        return ref node;
    }

    public void Add(StreamNode node)
    {
        if (Count == _nodes.Length)
        {
            SetCapacity(2 * _nodes.Length);
        }

        Count++;
        NodeAt(Count - 1) = node;
    }

    /// <summary>Removes a node and all of its entries. The nodes on the shorter side are shifted to close the gap.</summary>
    public void Remove(int number)
    {
        var node = NodeAt(number);
        if (!IsRetained(ref node))
        {
            node.Free();
        }

        if (number < Count / 2)
        {
            for (; number > 0; number--)
            {
                NodeAt(number) = NodeAt(number - 1);
            }

            _first = (_first + 1) & (_nodes.Length - 1);
        }
        else
        {
            for (; number < Count - 1; number++)
            {
                NodeAt(number) = NodeAt(number + 1);
            }
        }

        Count--;
        if (_nodes.Length > InitialCapacity && Count <= _nodes.Length / ShrinkFactor)
        {
            SetCapacity((int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(InitialCapacity, Count * 2)));
        }
    }

    /// <summary>
    /// Returns the index of the node that could contain an ID, which is the last node that starts at or before it. Returns -1 if all nodes
    /// start after the ID.
    /// </summary>
    public int Find(StreamId id)
    {
        var (low, high) = (0, Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (NodeAt(middle).Id <= id)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low - 1;
    }

    /// <summary>
    /// Shares all nodes with a snapshot using copy-on-write. The snapshot is consulted before a shared node is modified or freed.
    /// </summary>
    public StreamNode[] Share(INodeSnapshot snapshot)
    {
        _snapshot = snapshot;
        var nodes = new StreamNode[Count];
        for (var i = 0; i < Count; i++)
        {
            NodeAt(i).SnapshotPosition = i + 1;
            nodes[i] = NodeAt(i);
        }

        return nodes;
    }

    /// <summary>Stops sharing the nodes with the snapshot.</summary>
    public void Unshare() => _snapshot = null;

    public void Free()
    {
        for (var i = 0; i < Count; i++)
        {
            NodeAt(i).Free();
        }
    }

    private bool IsRetained(ref StreamNode node) =>
        node.SnapshotPosition > 0 && _snapshot is not null && _snapshot.TryRetain(node.SnapshotPosition - 1);

    private ref StreamNode NodeAt(int number) => ref _nodes[(_first + number) & (_nodes.Length - 1)];

    private void SetCapacity(int capacity)
    {
        var nodes = new StreamNode[capacity];
        for (var i = 0; i < Count; i++)
        {
            nodes[i] = NodeAt(i);
        }

        _nodes = nodes;
        _first = 0;
    }
}
