using System.Numerics;
using System.Runtime.CompilerServices;
using RaftNode.Store.Values;

namespace RaftNode.Store.Streams;

/// <summary>The nodes of a stream in the order of their ids.</summary>
/// <remarks>They stand in a ring, so that the end takes and the beginning gives at no cost. A node is found by bisection.</remarks>
internal sealed class StreamNodes
{
    private const int FirstCapacity = 2;

    /// <summary>With so many times the room that it needs the ring gives half of it back and more.</summary>
    private const int SpareFactor = 8;

    private StreamNode[] _nodes = new StreamNode[FirstCapacity];
    private int _first;
    private INodeSnapshot? _snapshot;

    public int Count { get; private set; }

    /// <summary>The memory of the ring, without the nodes' blocks, in bytes.</summary>
    public long BytesTaken => _nodes.Length * (long)Unsafe.SizeOf<StreamNode>();

    /// <summary>A node by its number, to be read.</summary>
    public ref readonly StreamNode this[int number] => ref NodeAt(number);

    /// <summary>A node that is about to change, in memory of its own where a snapshot has yet to read it.</summary>
    public ref StreamNode Own(int number)
    {
        ref var node = ref NodeAt(number);
        if (IsKept(ref node))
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

    /// <summary>Removes a node with all that is in it. The shorter side closes the gap.</summary>
    public void Remove(int number)
    {
        var node = NodeAt(number);
        if (!IsKept(ref node))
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
        if (_nodes.Length > FirstCapacity && Count <= _nodes.Length / SpareFactor)
        {
            SetCapacity((int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(FirstCapacity, Count * 2)));
        }
    }

    /// <summary>
    /// The number of the last node that does not begin after an id, where the id is if it is anywhere; -1 when all begin after it.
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

    /// <summary>Leaves all nodes to a snapshot to be read: one that is about to change or go is asked about first.</summary>
    public StreamNode[] Share(INodeSnapshot snapshot)
    {
        _snapshot = snapshot;
        var nodes = new StreamNode[Count];
        for (var i = 0; i < Count; i++)
        {
            NodeAt(i).SharedAs = i + 1;
            nodes[i] = NodeAt(i);
        }

        return nodes;
    }

    /// <summary>No snapshot reads the nodes any more.</summary>
    public void Unshare() => _snapshot = null;

    public void Free()
    {
        for (var i = 0; i < Count; i++)
        {
            NodeAt(i).Free();
        }
    }

    private bool IsKept(ref StreamNode node) => node.SharedAs > 0 && _snapshot is not null && _snapshot.Keeps(node.SharedAs - 1);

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
