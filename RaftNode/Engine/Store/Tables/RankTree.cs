using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>
/// Implements an order-statistic tree that sorts blocks by score and then by key. Finding a block by rank, or the rank of a block, takes
/// logarithmic time.
/// </summary>
/// <remarks>
/// This is a B+ tree whose inner nodes store the size of each subtree. Scores are stored in the nodes, so a search reads a block only to
/// break a tie. Only the leaves are linked to their siblings.
/// </remarks>
/// <typeparam name="TLayout">The type that extracts the key from a block.</typeparam>
internal sealed unsafe class RankTree<TLayout>
    where TLayout : struct, IBlockLayout
{
    private RankNode* _root = RankNode.Create(isLeaf: true);

    public int Count { get; private set; }

    /// <summary>Gets the memory used by the tree nodes, in bytes.</summary>
    public long Bytes => RankNode.GetSubtreeBytes(_root);

    /// <summary>Adds a block, which must not already be in the tree.</summary>
    public void Add(double score, Address block)
    {
        var sibling = Add(_root, score, block);
        if (sibling != null)
        {
            var root = RankNode.Create(isLeaf: false);
            root->Insert(0, _root);
            root->Insert(1, sibling);
            _root = root;
        }

        Count++;
    }

    /// <summary>Removes a block, which must be in the tree with the given score.</summary>
    public void Remove(double score, Address block)
    {
        Remove(_root, score, block);
        while (!_root->IsLeaf && _root->Count == 1)
        {
            var root = _root->Child(0);
            RankNode.Free(_root);
            _root = root;
        }

        Count--;
    }

    /// <summary>Returns the number of blocks that sort before the given score and key.</summary>
    public int GetRank(double score, ReadOnlySpan<byte> key) => Rank(score, key, skipEqual: false);

    /// <summary>Returns the number of blocks whose score is less than, or optionally equal to, the given score.</summary>
    public int CountBelow(double score, bool orEqual)
    {
        var rank = 0;
        var node = _root;
        while (true)
        {
            var position = 0;
            while (position < node->Count && (orEqual ? node->Scores[position] <= score : node->Scores[position] < score))
            {
                position++;
            }

            if (node->IsLeaf)
            {
                return rank + position;
            }

            // Descend into the last child that starts before the bound.
            position = Math.Max(0, position - 1);
            rank += SizeBefore(node, position);
            node = node->Child(position);
        }
    }

    /// <summary>
    /// Returns the number of blocks whose key is less than, or optionally equal to, the given key. All blocks must have the same score.
    /// </summary>
    public int CountBelow(ReadOnlySpan<byte> key, bool orEqual) => Count == 0 ? 0 : Rank(_root->Scores[0], key, orEqual);

    /// <summary>Returns a cursor positioned at the given rank. If the rank is out of range, the cursor is at the end.</summary>
    public RankCursor At(int rank)
    {
        if (rank < 0 || rank >= Count)
        {
            return default;
        }

        var node = _root;
        while (!node->IsLeaf)
        {
            var position = 0;
            while (rank >= node->Sizes[position])
            {
                rank -= node->Sizes[position++];
            }

            node = node->Child(position);
        }

        return new RankCursor(node, rank);
    }

    /// <summary>Frees the tree nodes, but not the blocks. The tree can't be used afterward.</summary>
    public void Free() => RankNode.FreeAll(_root);

    private static int SizeBefore(RankNode* node, int position)
    {
        var size = 0;
        for (var i = 0; i < position; i++)
        {
            size += node->Sizes[i];
        }

        return size;
    }

    /// <summary>
    /// Compares the block at a position with the given score and key. Returns a negative value if the block sorts first, or 0 if they are
    /// equal.
    /// </summary>
    private static int Compare(RankNode* node, int position, double score, ReadOnlySpan<byte> key)
    {
        var other = node->Scores[position];
        return other < score ? -1 : other > score ? 1 : TLayout.GetKey(node->Block(position)).SequenceCompareTo(key);
    }

    /// <summary>
    /// Returns the first position in a node whose block doesn't sort before the given score and key, optionally skipping an equal block.
    /// </summary>
    private static int Search(RankNode* node, double score, ReadOnlySpan<byte> key, bool skipEqual)
    {
        var low = 0;
        var high = node->Count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            var order = Compare(node, middle, score, key);
            if (order < 0 || (order == 0 && skipEqual))
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>
    /// Returns the index of the child that would contain the given score and key, which is the last child that starts at or before them.
    /// </summary>
    private static int SearchChild(RankNode* node, double score, ReadOnlySpan<byte> key) =>
        Math.Max(0, Search(node, score, key, skipEqual: true) - 1);

    private static RankNode* Add(RankNode* node, double score, Address block)
    {
        var key = TLayout.GetKey(block);
        if (node->IsLeaf)
        {
            var position = Search(node, score, key, skipEqual: false);
            if (node->Count < RankNode.Capacity)
            {
                node->Insert(position, score, block);
                return null;
            }

            var right = Split(node, position);
            if (position <= node->Count && node->Count < RankNode.Capacity)
            {
                node->Insert(position, score, block);
            }
            else
            {
                right->Insert(position - node->Count, score, block);
            }

            return right;
        }

        var at = SearchChild(node, score, key);
        var sibling = Add(node->Child(at), score, block);
        node->Refresh(at);
        if (sibling == null)
        {
            return null;
        }

        if (node->Count < RankNode.Capacity)
        {
            node->Insert(at + 1, sibling);
            return null;
        }

        var half = Split(node, at + 1);
        if (at + 1 <= node->Count && node->Count < RankNode.Capacity)
        {
            node->Insert(at + 1, sibling);
        }
        else
        {
            half->Insert(at + 1 - node->Count, sibling);
        }

        return half;
    }

    /// <summary>
    /// Splits a full node by moving its upper half to a new node. If the insertion is at the end, as few items as possible are moved,
    /// because more appends are likely to follow.
    /// </summary>
    private static RankNode* Split(RankNode* node, int position)
    {
        // Ensure that inner nodes end up with at least two children, so every child has a sibling to merge with and no leaf stays empty.
        var right = RankNode.Create(node->IsLeaf);
        var kept = position == node->Count ? node->Count - (node->IsLeaf ? 0 : 1) : node->Count / 2;
        node->MoveTo(right, kept, node->Count - kept);
        if (node->IsLeaf)
        {
            right->Next = node->Next;
            right->Previous = node;
            if (node->Next != null)
            {
                node->Next->Previous = right;
            }

            node->Next = right;
        }

        return right;
    }

    private static void Remove(RankNode* node, double score, Address block)
    {
        var key = TLayout.GetKey(block);
        if (node->IsLeaf)
        {
            var position = Search(node, score, key, skipEqual: false);
            if (position == node->Count || node->Block(position) != block)
            {
                throw new InvalidOperationException(
                    "The block to remove was not found in the rank tree. This is a bug in the store.");
            }

            node->Remove(position);
            return;
        }

        var at = SearchChild(node, score, key);
        var child = node->Child(at);
        Remove(child, score, block);
        if (child->Count >= RankNode.MinCount)
        {
            node->Refresh(at);
        }
        else
        {
            Rebalance(node, at);
        }
    }

    /// <summary>Rebalances an underfull child by merging it with a sibling or by redistributing their items evenly.</summary>
    private static void Rebalance(RankNode* node, int position)
    {
        var first = Math.Max(0, position - 1);
        var left = node->Child(first);
        var right = node->Child(first + 1);
        var total = left->Count + right->Count;
        if (total <= RankNode.Capacity)
        {
            right->MoveTo(left, 0, right->Count);
            Unlink(left, right);
            RankNode.Free(right);
            node->Remove(first + 1);
            node->Refresh(first);
            return;
        }

        if (left->Count < right->Count)
        {
            right->MoveTo(left, 0, (total / 2) - left->Count);
        }
        else
        {
            left->MoveToFront(right, (total / 2) - right->Count);
        }

        node->Refresh(first);
        node->Refresh(first + 1);
    }

    private static void Unlink(RankNode* left, RankNode* right)
    {
        if (left->IsLeaf)
        {
            left->Next = right->Next;
            if (right->Next != null)
            {
                right->Next->Previous = left;
            }
        }
    }

    private int Rank(double score, ReadOnlySpan<byte> key, bool skipEqual)
    {
        var rank = 0;
        var node = _root;
        while (!node->IsLeaf)
        {
            var position = SearchChild(node, score, key);
            rank += SizeBefore(node, position);
            node = node->Child(position);
        }

        return rank + Search(node, score, key, skipEqual);
    }
}
