using System.Runtime.InteropServices;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>
/// Represents a node of a <see cref="RankTree{TLayout}"/>. A leaf holds blocks and their scores. An inner node holds its children, along
/// with the first block and the size of each subtree.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct RankNode
{
    /// <summary>
    /// The maximum number of items in a node. With this fan-out, a million blocks need about four levels, and shifting items within a node
    /// is cheap.
    /// </summary>
    public const int Capacity = 32;

    /// <summary>
    /// The rebalancing threshold. If a removal leaves a node with fewer items, the node is merged with a sibling or borrows items from it.
    /// </summary>
    public const int MinCount = Capacity / 4;

    /// <summary>The size of a leaf node in bytes. Leaves are allocated without the trailing fields that only inner nodes use.</summary>
    private static readonly int LeafBytes = OffsetOfChildren();

    public int Count;
    public bool IsLeaf;
    public RankNode* Next;
    public RankNode* Previous;
    public fixed double Scores[Capacity];
    private fixed long _blocks[Capacity];
    private fixed long _children[Capacity];
    public fixed int Sizes[Capacity];

    public readonly Address Block(int position) => new((nint)_blocks[position]);

    public readonly RankNode* Child(int position) => (RankNode*)_children[position];

    /// <summary>Gets the number of blocks in this subtree.</summary>
    public readonly int Size
    {
        get
        {
            if (IsLeaf)
            {
                return Count;
            }

            var size = 0;
            for (var i = 0; i < Count; i++)
            {
                size += Sizes[i];
            }

            return size;
        }
    }

    public static RankNode* Create(bool isLeaf)
    {
        var node = (RankNode*)Heap.Allocate(GetNodeBytes(isLeaf)).Value;
        node->Count = 0;
        node->IsLeaf = isLeaf;
        node->Next = null;
        node->Previous = null;
        return node;
    }

    public static void Free(RankNode* node) => Heap.Free(new Address((nint)node), GetNodeBytes(node->IsLeaf));

    /// <summary>
    /// Returns the memory used by a subtree, in bytes. Leaves are counted without being visited, because they all have the same size and
    /// depth.
    /// </summary>
    public static long GetSubtreeBytes(RankNode* node)
    {
        long bytes = Heap.GetFootprint(GetNodeBytes(node->IsLeaf));
        if (!node->IsLeaf && node->Child(0)->IsLeaf)
        {
            return bytes + (node->Count * (long)Heap.GetFootprint(LeafBytes));
        }

        for (var i = 0; !node->IsLeaf && i < node->Count; i++)
        {
            bytes += GetSubtreeBytes(node->Child(i));
        }

        return bytes;
    }

    /// <summary>Frees a node and all of its descendants, but not the blocks that they reference.</summary>
    public static void FreeAll(RankNode* node)
    {
        for (var i = 0; !node->IsLeaf && i < node->Count; i++)
        {
            FreeAll(node->Child(i));
        }

        Free(node);
    }

    /// <summary>Inserts a block at the given position in a leaf. The leaf must not be full.</summary>
    public void Insert(int position, double score, Address block)
    {
        OpenGap(position);
        Set(position, score, block);
    }

    /// <summary>Inserts a child at the given position in an inner node. The node must not be full.</summary>
    public void Insert(int position, RankNode* child)
    {
        OpenGap(position);
        Set(position, child);
    }

    public void Set(int position, double score, Address block)
    {
        Scores[position] = score;
        _blocks[position] = block.Value;
    }

    /// <summary>Sets the child at the given position and records its first block and subtree size.</summary>
    public void Set(int position, RankNode* child)
    {
        _children[position] = (long)child;
        Refresh(position);
    }

    /// <summary>Updates the first block and the subtree size that are recorded for a child.</summary>
    public void Refresh(int position)
    {
        var child = Child(position);
        Set(position, child->Scores[0], child->Block(0));
        Sizes[position] = child->Size;
    }

    public void Remove(int position)
    {
        Count--;
        Move(position + 1, position, Count - position);
    }

    /// <summary>Moves a range of items from this node to the end of another node.</summary>
    public void MoveTo(RankNode* target, int position, int count)
    {
        for (var i = 0; i < count; i++)
        {
            target->Scores[target->Count + i] = Scores[position + i];
            target->_blocks[target->Count + i] = _blocks[position + i];
            if (!IsLeaf)
            {
                target->_children[target->Count + i] = _children[position + i];
                target->Sizes[target->Count + i] = Sizes[position + i];
            }
        }

        target->Count += count;
        Count -= count;
        Move(position + count, position, Count - position);
    }

    /// <summary>Moves the last <paramref name="count"/> items of this node to the front of another node.</summary>
    public void MoveToFront(RankNode* target, int count)
    {
        target->Count += count;
        target->Move(0, count, target->Count - count);
        Count -= count;
        for (var i = 0; i < count; i++)
        {
            target->Scores[i] = Scores[Count + i];
            target->_blocks[i] = _blocks[Count + i];
            if (!IsLeaf)
            {
                target->_children[i] = _children[Count + i];
                target->Sizes[i] = Sizes[Count + i];
            }
        }
    }

    private static int OffsetOfChildren()
    {
        RankNode node;
        return (int)((byte*)node._children - (byte*)&node);
    }

    private static int GetNodeBytes(bool isLeaf) => isLeaf ? LeafBytes : sizeof(RankNode);

    private void OpenGap(int position)
    {
        Move(position, position + 1, Count - position);
        Count++;
    }

    private void Move(int from, int to, int count)
    {
        fixed (double* scores = Scores)
        fixed (long* blocks = _blocks, children = _children)
        fixed (int* sizes = Sizes)
        {
            new Span<double>(scores + from, count).CopyTo(new Span<double>(scores + to, count));
            new Span<long>(blocks + from, count).CopyTo(new Span<long>(blocks + to, count));
            if (!IsLeaf)
            {
                new Span<long>(children + from, count).CopyTo(new Span<long>(children + to, count));
                new Span<int>(sizes + from, count).CopyTo(new Span<int>(sizes + to, count));
            }
        }
    }
}
