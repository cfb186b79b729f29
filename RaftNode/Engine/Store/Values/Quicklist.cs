using System.Numerics;
using System.Runtime.CompilerServices;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;

namespace RaftNode.Store.Values;

/// <summary>Stores a large list as a sequence of nonempty listpacks of limited size.</summary>
/// <remarks>
/// The nodes are kept in a ring buffer, so pushing and popping at either end take constant time. Access by index sums the node counts,
/// which takes a few thousand additions for a list of a million elements.
/// </remarks>
internal sealed class Quicklist : IStoredValue
{
    private const int InitialCapacity = 4;

    /// <summary>The ratio of capacity to node count at which the ring buffer shrinks.</summary>
    private const int ShrinkFactor = 8;

    /// <summary>The node size limits, in bytes, for the <c>list-max-listpack-size</c> values -1 through -5.</summary>
    private static readonly int[] NodeBytes = [4096, 8192, 16_384, 32_768, 65_536];

    /// <summary>The maximum size of a node, in bytes, when <c>list-max-listpack-size</c> specifies an element count.</summary>
    private const int MaxBytesByCount = 8192;

    private Node[] _nodes = new Node[InitialCapacity];
    private int _first;
    private INodeSnapshot? _snapshot;

    public long Count { get; private set; }

    /// <summary>Gets the number of listpack nodes.</summary>
    public int NodeCount { get; private set; }

    public int AllocationCount => NodeCount;

    /// <summary>Gets the listpack of the node at the given index.</summary>
    public Listpack this[int node] => NodeAt(node).Listpack;

    public long GetMemoryUsage(long samples)
    {
        var sampled = (int)Math.Clamp(samples, Math.Min(1, NodeCount), NodeCount);
        var bytes = 0L;
        for (var i = 0; i < sampled; i++)
        {
            bytes += Heap.GetFootprint(this[i].TotalBytes);
        }

        return (_nodes.Length * (long)Unsafe.SizeOf<Node>()) + (sampled == 0 ? 0 : (long)((double)bytes / sampled * NodeCount));
    }

    /// <summary>Appends a listpack as a new node and takes ownership of it.</summary>
    public void Append(Listpack listpack)
    {
        InsertNode(NodeCount, new Node(listpack.Block, listpack.Count));
        Count += listpack.Count;
    }

    /// <summary>
    /// Shares all nodes with a snapshot using copy-on-write. The snapshot is consulted before a shared node is modified or freed.
    /// </summary>
    /// <returns>The addresses of the nodes, in list order.</returns>
    public Address[] Share(INodeSnapshot snapshot)
    {
        _snapshot = snapshot;
        var blocks = new Address[NodeCount];
        for (var i = 0; i < NodeCount; i++)
        {
            ref var node = ref NodeAt(i);
            node = node with { SnapshotPosition = i + 1 };
            blocks[i] = node.Block;
        }

        return blocks;
    }

    /// <summary>Stops sharing the nodes with the snapshot.</summary>
    public void Unshare() => _snapshot = null;

    /// <summary>Empties the list without freeing its nodes. The caller takes ownership of the nodes.</summary>
    public void Release()
    {
        NodeCount = 0;
        Count = 0;
    }

    public void PushFirst(ReadOnlySpan<byte> value, int nodeSize)
    {
        if (NodeCount == 0 || !HasRoom(NodeAt(0), value.Length, nodeSize))
        {
            InsertNode(0, new Node(Listpack.Create().Block, 0));
        }

        ref var node = ref NodeAt(0);
        node = new Node(GetWritable(node).Insert(Listpack.First, value).Block, node.Count + 1);
        Count++;
    }

    public void PushLast(ReadOnlySpan<byte> value, int nodeSize)
    {
        if (NodeCount == 0 || !HasRoom(NodeAt(NodeCount - 1), value.Length, nodeSize))
        {
            InsertNode(NodeCount, new Node(Listpack.Create().Block, 0));
        }

        ref var node = ref NodeAt(NodeCount - 1);
        node = new Node(GetWritable(node).Append(value).Block, node.Count + 1);
        Count++;
    }

    /// <summary>
    /// Returns the position of the element at an index, or <see cref="ListPosition.End"/> if the index is out of range. Negative indexes
    /// count from the tail.
    /// </summary>
    public ListPosition Seek(long index)
    {
        var wanted = index < 0 ? Count + index : index;
        if (wanted < 0 || wanted >= Count)
        {
            return ListPosition.End;
        }

        if (wanted <= Count / 2)
        {
            var node = 0;
            for (; wanted >= NodeAt(node).Count; node++)
            {
                wanted -= NodeAt(node).Count;
            }

            return new ListPosition(node, this[node].Seek(wanted));
        }

        var fromEnd = Count - wanted;
        var last = NodeCount - 1;
        for (; fromEnd > NodeAt(last).Count; last--)
        {
            fromEnd -= NodeAt(last).Count;
        }

        return new ListPosition(last, this[last].Seek(-fromEnd));
    }

    /// <summary>Returns the element at the given position. The element is valid until the list is modified.</summary>
    public PackedElement ElementAt(ListPosition position) => this[position.Node][position.Offset];

    public ListPosition Next(ListPosition position)
    {
        var listpack = this[position.Node];
        var offset = listpack.Next(position.Offset);
        if (offset < listpack.End)
        {
            return new ListPosition(position.Node, offset);
        }

        return position.Node + 1 < NodeCount ? new ListPosition(position.Node + 1, Listpack.First) : ListPosition.End;
    }

    public ListPosition Previous(ListPosition position)
    {
        var offset = this[position.Node].Previous(position.Offset);
        if (offset >= 0)
        {
            return new ListPosition(position.Node, offset);
        }

        if (position.Node == 0)
        {
            return ListPosition.End;
        }

        var listpack = this[position.Node - 1];
        return new ListPosition(position.Node - 1, listpack.Previous(listpack.End));
    }

    /// <summary>Inserts a value before or after an element and returns the position of the new element.</summary>
    public ListPosition Insert(ListPosition position, ReadOnlySpan<byte> value, bool isAfter, int nodeSize)
    {
        ref var node = ref NodeAt(position.Node);
        var offset = isAfter ? node.Listpack.Next(position.Offset) : position.Offset;
        if (!HasRoom(node, value.Length, nodeSize))
        {
            SplitNode(position.Node, offset);
            if (offset == Listpack.First)
            {
                InsertNode(position.Node, new Node(Listpack.Create().Block, 0));
            }
            else if (!HasRoom(NodeAt(position.Node), value.Length, nodeSize))
            {
                InsertNode(position.Node + 1, new Node(Listpack.Create().Block, 0));
                position = new ListPosition(position.Node + 1, Listpack.First);
                offset = Listpack.First;
            }

            node = ref NodeAt(position.Node);
        }

        node = new Node(GetWritable(node).Insert(offset, value).Block, node.Count + 1);
        Count++;
        return new ListPosition(position.Node, offset);
    }

    public void Replace(ListPosition position, ReadOnlySpan<byte> value)
    {
        ref var node = ref NodeAt(position.Node);
        node = new Node(GetWritable(node).Replace(position.Offset, value).Block, node.Count);
    }

    /// <summary>Removes an element and returns the position of the next element.</summary>
    public ListPosition Remove(ListPosition position)
    {
        RemoveFrom(position.Node, position.Offset, 1);
        if (position.Node == NodeCount)
        {
            return ListPosition.End;
        }

        var listpack = this[position.Node];
        if (position.Offset < listpack.End)
        {
            return position;
        }

        // The removed element was the last one in its node, so continue with the next node.
        return position.Node + 1 < NodeCount ? new ListPosition(position.Node + 1, Listpack.First) : ListPosition.End;
    }

    /// <summary>Removes a range of elements, all of which must exist.</summary>
    public void RemoveRange(long start, long count)
    {
        if (count == 0)
        {
            return;
        }

        // Remove the tail of the first node, then any whole nodes, and then the head of the last node.
        var position = Seek(start);
        var first = position.Node;
        if (position.Offset > Listpack.First)
        {
            var node = NodeAt(first);
            var removed = (int)Math.Min(count, node.Count - CountBefore(node.Listpack, position.Offset));
            RemoveFrom(first, position.Offset, removed);
            count -= removed;
            first++;
        }

        var end = first;
        for (; end < NodeCount && count >= NodeAt(end).Count; end++)
        {
            count -= NodeAt(end).Count;
        }

        RemoveNodes(first, end - first);
        if (count > 0)
        {
            RemoveFrom(first, Listpack.First, (int)count);
        }
    }

    public IStoredValue Copy()
    {
        var copy = new Quicklist();
        for (var i = 0; i < NodeCount; i++)
        {
            copy.Append(Listpack.From(this[i].Bytes));
        }

        return copy;
    }

    public void Free()
    {
        for (var i = 0; i < NodeCount; i++)
        {
            Listpack.Free(NodeAt(i).Block);
        }
    }

    /// <summary>Returns whether a node can hold one more value without exceeding the <c>list-max-listpack-size</c> limit.</summary>
    public static bool CanFit(int bytes, int count, int added, int nodeSize)
    {
        var longest = (long)bytes + added + ListpackEntry.MaxOverheadBytes;
        return nodeSize < 0
            ? longest <= NodeBytes[-Math.Max(nodeSize, -NodeBytes.Length) - 1]
            : longest <= MaxBytesByCount && count < nodeSize;
    }

    private static int CountBefore(Listpack listpack, int offset)
    {
        var count = 0;
        for (var at = Listpack.First; at < offset; at = listpack.Next(at))
        {
            count++;
        }

        return count;
    }

    private static bool HasRoom(Node node, int added, int nodeSize) =>
        node.Count == 0 || CanFit(node.Listpack.TotalBytes, node.Count, added, nodeSize);

    /// <summary>Returns a node's listpack for modification. If a snapshot still needs to read the listpack, a copy is returned.</summary>
    private Listpack GetWritable(Node node) => IsRetained(node) ? Listpack.From(node.Listpack.Bytes) : node.Listpack;

    private void Free(Node node)
    {
        if (!IsRetained(node))
        {
            Listpack.Free(node.Block);
        }
    }

    private bool IsRetained(Node node) =>
        node.SnapshotPosition > 0 && _snapshot is not null && _snapshot.TryRetain(node.SnapshotPosition - 1);

    private ref Node NodeAt(int number) => ref _nodes[(_first + number) & (_nodes.Length - 1)];

    private void RemoveFrom(int number, int offset, int count)
    {
        ref var node = ref NodeAt(number);
        if (count == node.Count)
        {
            RemoveNodes(number, 1);
            return;
        }

        node = new Node(GetWritable(node).Remove(offset, count).Block, node.Count - count);
        Count -= count;
    }

    /// <summary>
    /// Splits a node at the given offset, moving the remaining elements to a new node. Does nothing if the offset is at either end of the
    /// node.
    /// </summary>
    private void SplitNode(int number, int offset)
    {
        var node = NodeAt(number);
        if (offset == Listpack.First || offset == node.Listpack.End)
        {
            return;
        }

        var before = CountBefore(node.Listpack, offset);
        var right = Listpack.From(node.Listpack.Bytes).Remove(Listpack.First, before);
        var left = GetWritable(node).Remove(offset, node.Count - before);
        NodeAt(number) = new Node(left.Block, before);
        InsertNode(number + 1, new Node(right.Block, node.Count - before));
    }

    private void InsertNode(int number, Node node)
    {
        if (NodeCount == _nodes.Length)
        {
            SetCapacity(_nodes.Length * 2);
        }

        // Make room by shifting the nodes on the shorter side.
        if (number < NodeCount / 2 || number == 0)
        {
            _first = (_first - 1) & (_nodes.Length - 1);
            NodeCount++;
            for (var i = 0; i < number; i++)
            {
                NodeAt(i) = NodeAt(i + 1);
            }
        }
        else
        {
            NodeCount++;
            for (var i = NodeCount - 1; i > number; i--)
            {
                NodeAt(i) = NodeAt(i - 1);
            }
        }

        NodeAt(number) = node;
    }

    /// <summary>Removes a range of nodes and their elements. The nodes on the shorter side are shifted to close the gap.</summary>
    private void RemoveNodes(int number, int count)
    {
        for (var i = number; i < number + count; i++)
        {
            Count -= NodeAt(i).Count;
            Free(NodeAt(i));
        }

        var behind = NodeCount - number - count;
        if (number < behind)
        {
            for (var i = number - 1; i >= 0; i--)
            {
                NodeAt(i + count) = NodeAt(i);
            }

            _first = (_first + count) & (_nodes.Length - 1);
        }
        else
        {
            for (var i = number; i < number + behind; i++)
            {
                NodeAt(i) = NodeAt(i + count);
            }
        }

        NodeCount -= count;
        if (_nodes.Length > InitialCapacity && NodeCount <= _nodes.Length / ShrinkFactor)
        {
            SetCapacity((int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(InitialCapacity, NodeCount * 2)));
        }
    }

    private void SetCapacity(int capacity)
    {
        var nodes = new Node[capacity];
        for (var i = 0; i < NodeCount; i++)
        {
            nodes[i] = NodeAt(i);
        }

        _nodes = nodes;
        _first = 0;
    }

    /// <summary>Represents one node of the quicklist.</summary>
    /// <param name="Block">The address of the node's listpack.</param>
    /// <param name="Count">The number of elements in the node.</param>
    /// <param name="SnapshotPosition">
    /// The one-based index of the node among the nodes shared with the last snapshot, or 0 if the node is newer.
    /// </param>
    private readonly record struct Node(Address Block, int Count, int SnapshotPosition = 0)
    {
        public Listpack Listpack => new(Block);
    }
}

/// <summary>Represents the position of an element in a list.</summary>
/// <param name="Node">The index of the listpack node.</param>
/// <param name="Offset">The byte offset within the listpack.</param>
internal readonly record struct ListPosition(int Node, int Offset)
{
    /// <summary>Gets the sentinel position that is past either end of the list.</summary>
    public static ListPosition End { get; } = new(-1, -1);

    public bool IsEnd => Node < 0;
}
