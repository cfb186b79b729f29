using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>Stores the members of a large set in a hash table.</summary>
/// <remarks>The layout of each block is <c>length (4), member</c>.</remarks>
internal sealed class MemberTable : IStoredTable
{
    private const int HeaderBytes = 4;

    private readonly HashIndex<MemberLayout> _index = new();

    public int Count => _index.Count;

    public int AllocationCount => Count;

    public IIndexWatcher? Watcher
    {
        set => _index.Watcher = value;
    }

    public static ReadOnlySpan<byte> GetMember(Address block) => MemberLayout.GetKey(block);

    public bool Contains(ReadOnlySpan<byte> member) => !_index.Find(member, HashIndex<MemberLayout>.ComputeHash(member)).IsNone;

    /// <summary>Adds a member. Returns <see langword="false"/> if the member already exists.</summary>
    public bool Add(ReadOnlySpan<byte> member)
    {
        var hash = HashIndex<MemberLayout>.ComputeHash(member);
        if (!_index.Find(member, hash).IsNone)
        {
            return false;
        }

        var block = Heap.Allocate(HeaderBytes + member.Length);
        block.Field<int>(0) = member.Length;
        member.CopyTo(block.Span(HeaderBytes + member.Length)[HeaderBytes..]);
        _index.Add(block, hash);
        return true;
    }

    /// <summary>Removes a member. Returns <see langword="false"/> if the member doesn't exist.</summary>
    public bool Remove(ReadOnlySpan<byte> member)
    {
        var hash = HashIndex<MemberLayout>.ComputeHash(member);
        var block = _index.Find(member, hash);
        if (block.IsNone)
        {
            return false;
        }

        _index.Remove(block, hash);
        Free(block);
        return true;
    }

    /// <inheritdoc cref="HashIndex{TLayout}.Scan"/>
    public ulong Scan(ulong cursor, List<Address> visited) => _index.Scan(cursor, visited);

    public ulong ScanOnce(ulong cursor, List<Address> visited) => _index.ScanOnce(cursor, visited);

    /// <inheritdoc cref="HashIndex{TLayout}.Pick"/>
    public Address Pick(Random random) => _index.Pick(random.Next);

    public IStoredValue Copy()
    {
        var copy = new MemberTable();
        Blocks.ForEach(_index.Scan, block => copy.Add(GetMember(block)));
        return copy;
    }

    public long GetMemoryUsage(long samples) => _index.Bytes + MemorySampler.Estimate(_index.Scan, Count, samples, GetBlockBytes);

    public void Free()
    {
        Blocks.ForEach(_index.Scan, Free);
        _index.Free();
    }

    private static void Free(Address block) => Heap.Free(block, GetBlockBytes(block));

    private static int GetBlockBytes(Address block) => HeaderBytes + block.Field<int>(0);

    private readonly struct MemberLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> GetKey(Address block) => block.Span(HeaderBytes + block.Field<int>(0))[HeaderBytes..];
    }
}
