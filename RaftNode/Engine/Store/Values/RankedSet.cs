using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>Stores a large sorted set, using a hash index for lookup by member and a tree for ordering by score.</summary>
/// <remarks>The layout of each block is <c>score (8), length (4), member</c>.</remarks>
internal sealed class RankedSet : IStoredTable
{
    private const int HeaderBytes = 12;

    private readonly HashIndex<ScoredLayout> _members = new();
    private readonly RankTree<ScoredLayout> _order = new();

    public int Count => _members.Count;

    public int AllocationCount => Count;

    public IIndexWatcher? Watcher
    {
        set => _members.Watcher = value;
    }

    public static ReadOnlySpan<byte> GetMember(Address block) => ScoredLayout.GetKey(block);

    public static double GetScore(Address block) => block.Field<double>(0);

    /// <summary>
    /// Returns the block that holds a member, or <see cref="Address.None"/> if there is none. Also outputs the member's hash.
    /// </summary>
    public Address Find(ReadOnlySpan<byte> member, out ulong hash)
    {
        hash = HashIndex<ScoredLayout>.ComputeHash(member);
        return _members.Find(member, hash);
    }

    /// <summary>Adds a member, which must not already exist.</summary>
    public void Add(ReadOnlySpan<byte> member, double score) => Add(member, HashIndex<ScoredLayout>.ComputeHash(member), score);

    /// <summary>Adds a new member, reusing the hash that a previous lookup computed.</summary>
    public void Add(ReadOnlySpan<byte> member, ulong hash, double score)
    {
        var block = Heap.Allocate(HeaderBytes + member.Length);
        block.Field<double>(0) = score;
        block.Field<int>(sizeof(double)) = member.Length;
        member.CopyTo(block.Span(HeaderBytes + member.Length)[HeaderBytes..]);
        _members.Add(block, hash);
        _order.Add(score, block);
    }

    /// <summary>Changes the score of a member and updates its position in the sort order.</summary>
    public void SetScore(Address block, double score)
    {
        _members.BeginChange(block);
        _order.Remove(GetScore(block), block);
        block.Field<double>(0) = score;
        _order.Add(score, block);
        _members.EndChange(block);
    }

    public void Remove(Address block)
    {
        _order.Remove(GetScore(block), block);
        _members.Remove(block, HashIndex<ScoredLayout>.ComputeHash(GetMember(block)));
        Free(block);
    }

    /// <summary>Returns the zero-based rank of a member.</summary>
    public int GetRank(Address block) => _order.GetRank(GetScore(block), GetMember(block));

    /// <inheritdoc cref="RankTree{TLayout}.CountBelow(double, bool)"/>
    public int CountBelow(double score, bool orEqual) => _order.CountBelow(score, orEqual);

    /// <inheritdoc cref="RankTree{TLayout}.CountBelow(ReadOnlySpan{byte}, bool)"/>
    public int CountBelow(ReadOnlySpan<byte> member, bool orEqual) => _order.CountBelow(member, orEqual);

    /// <inheritdoc cref="RankTree{TLayout}.At"/>
    public RankCursor At(int rank) => _order.At(rank);

    /// <inheritdoc cref="HashIndex{TLayout}.Scan"/>
    public ulong Scan(ulong cursor, List<Address> visited) => _members.Scan(cursor, visited);

    public ulong ScanOnce(ulong cursor, List<Address> visited) => _members.ScanOnce(cursor, visited);

    public IStoredValue Copy()
    {
        var copy = new RankedSet();
        Blocks.ForEach(_members.Scan, block => copy.Add(GetMember(block), GetScore(block)));
        return copy;
    }

    public long GetMemoryUsage(long samples) =>
        _members.Bytes + _order.Bytes + MemorySampler.Estimate(_members.Scan, Count, samples, GetBlockBytes);

    public void Free()
    {
        Blocks.ForEach(_members.Scan, Free);
        _members.Free();
        _order.Free();
    }

    private static void Free(Address block) => Heap.Free(block, GetBlockBytes(block));

    private static int GetBlockBytes(Address block) => HeaderBytes + block.Field<int>(sizeof(double));

    private readonly struct ScoredLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> GetKey(Address block) =>
            block.Span(HeaderBytes + block.Field<int>(sizeof(double)))[HeaderBytes..];
    }
}
