using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Numbers;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>
/// Provides access to the sorted set value of a key. A small sorted set is stored in a listpack, and a large one is stored in a hash table
/// and a tree.
/// </summary>
internal readonly struct ZsetValue(Entry entry, ObjectStore objects) : IElementValue<ZsetValue>
{
    public static DataType Type => DataType.SortedSet;

    public static bool HasValues => true;

    public int Count => IsSmall ? Small.Count : Large.Count;

    private bool IsSmall => entry.Encoding == DataEncoding.Listpack;

    private PackedZset Small => new(new Listpack(entry.ValueBlock));

    private RankedSet Large => (RankedSet)objects[entry.ObjectNumber];

    public static ZsetValue From(Entry entry, ObjectStore objects) => new(entry, objects);

    /// <summary>Creates an empty sorted set under a key, replacing any existing value. The caller must add at least one member.</summary>
    public static ZsetValue Create(Keyspace database, in KeyLookup lookup, ReadOnlySpan<byte> key, ObjectStore objects) =>
        new(database.SetBlock(lookup, key, DataType.SortedSet, DataEncoding.Listpack, Listpack.Create().Block), objects);

    /// <summary>
    /// Stores a sorted set under a key, replacing any existing value, and takes ownership of <paramref name="members"/>. A small set is
    /// converted to a listpack.
    /// </summary>
    public static void Store(Keyspace database, in KeyLookup lookup, ReadOnlySpan<byte> key, RankedSet members, StoreSettings settings)
    {
        if (!IsSmallEnough(members, settings))
        {
            database.SetObject(lookup, key, DataType.SortedSet, DataEncoding.Skiplist, members);
            return;
        }

        var small = new PackedZset(Listpack.Create());
        for (var cursor = members.At(0); !cursor.IsEnd; cursor.MoveNext())
        {
            small = small.Append(RankedSet.GetMember(cursor.Block), cursor.Score);
        }

        members.Free();
        database.SetBlock(lookup, key, DataType.SortedSet, DataEncoding.Listpack, small.Members.Block);
    }

    public ZsetLookup Find(ReadOnlySpan<byte> member)
    {
        if (IsSmall)
        {
            var small = Small;
            var offset = small.Find(member);
            return offset < 0 ? default : new ZsetLookup(IsFound: true, small.ScoreAt(offset), offset, Address.None, Hash: 0);
        }

        var block = Large.Find(member, out var hash);
        return block.IsNone
            ? new ZsetLookup(IsFound: false, Score: 0, Offset: 0, block, hash)
            : new ZsetLookup(IsFound: true, RankedSet.GetScore(block), Offset: 0, block, hash);
    }

    /// <summary>Adds a member that a previous lookup didn't find.</summary>
    public void Add(in ZsetLookup lookup, ReadOnlySpan<byte> member, double score, StoreSettings settings)
    {
        if (!IsSmall)
        {
            Large.Add(member, lookup.Hash, score);
        }
        else if (Count < settings.ZsetMaxListpackEntries && member.Length <= settings.ZsetMaxListpackValue
            && (long)Small.Members.TotalBytes + member.Length <= settings.MaxPackedBytes)
        {
            SetListpack(Small.Add(member, score));
        }
        else
        {
            ConvertToLarge();
            Large.Add(member, score);
        }
    }

    /// <summary>Changes the score of a member that a previous lookup found.</summary>
    public void SetScore(in ZsetLookup lookup, ReadOnlySpan<byte> member, double score)
    {
        if (IsSmall)
        {
            SetListpack(Small.Remove(lookup.Offset).Add(member, score));
        }
        else
        {
            Large.SetScore(lookup.Block, score);
        }
    }

    public bool Remove(ReadOnlySpan<byte> name)
    {
        var lookup = Find(name);
        if (!lookup.IsFound)
        {
            return false;
        }

        if (IsSmall)
        {
            SetListpack(Small.Remove(lookup.Offset));
        }
        else
        {
            Large.Remove(lookup.Block);
        }

        return true;
    }

    /// <summary>Removes the members in a range of ranks.</summary>
    public void Remove(RankRange range)
    {
        if (IsSmall)
        {
            SetListpack(Small.Remove(Small.At(range.First), range.Count));
            return;
        }

        for (var i = 0; i < range.Count; i++)
        {
            Large.Remove(Large.At(range.First).Block);
        }
    }

    /// <summary>Converts the sorted set from the listpack encoding to the large encoding, unless it has already been converted.</summary>
    public void ConvertToLarge()
    {
        if (!IsSmall)
        {
            return;
        }

        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        var large = new RankedSet();
        for (var cursor = CreateCursor(); !cursor.IsEnd; cursor.MoveNext())
        {
            large.Add(cursor.Member(scratch), cursor.Score);
        }

        Listpack.Free(entry.ValueBlock);
        entry.SetEncoding(DataType.SortedSet, DataEncoding.Skiplist);
        entry.ObjectNumber = objects.Add(large);
    }

    /// <summary>Returns the zero-based rank of a member that a previous lookup found.</summary>
    public int GetRank(in ZsetLookup lookup) => IsSmall ? Small.GetRank(lookup.Offset) : Large.GetRank(lookup.Block);

    /// <summary>Returns the number of members whose score is less than, or optionally equal to, the given score.</summary>
    public int CountBelow(double score, bool orEqual) => IsSmall ? Small.CountBelow(score, orEqual) : Large.CountBelow(score, orEqual);

    /// <summary>
    /// Returns the number of members that are lexicographically less than, or optionally equal to, the given member. All scores must be
    /// equal.
    /// </summary>
    public int CountBelow(ReadOnlySpan<byte> member, bool orEqual) =>
        IsSmall ? Small.CountBelow(member, orEqual) : Large.CountBelow(member, orEqual);

    /// <summary>Returns a cursor over all members in ascending order.</summary>
    public ZsetCursor CreateCursor() => CreateCursor(new RankRange(0, Count));

    /// <summary>Returns a cursor over the members in a range of ranks, optionally in descending order.</summary>
    public ZsetCursor CreateCursor(RankRange range, bool isReverse = false)
    {
        var first = isReverse ? range.Last : range.First;
        return IsSmall
            ? new ZsetCursor(Small, Small.At(first), range.Count, isReverse)
            : new ZsetCursor(Large.At(first), range.Count, isReverse);
    }

    /// <summary>Invokes an action for each member and its formatted score, in ascending order.</summary>
    public void ForEach(ElementAction action)
    {
        for (var cursor = CreateCursor(); !cursor.IsEnd; cursor.MoveNext())
        {
            Visit(cursor, action);
        }
    }

    public ulong Scan(ulong cursor, long count, ElementAction action)
    {
        if (IsSmall)
        {
            ForEach(action);
            return 0;
        }

        var visited = new List<Address>();
        var next = ScanBatch.Run(Large.Scan, cursor, count, visited);
        foreach (var block in visited)
        {
            Visit(RankedSet.GetMember(block), RankedSet.GetScore(block), action);
        }

        return next;
    }

    public void Pick(Random random, ElementAction action) => Visit(CreateCursor(new RankRange(random.Next(Count), 1)), action);

    private static bool IsSmallEnough(RankedSet members, StoreSettings settings)
    {
        var isSmall = members.Count <= settings.ZsetMaxListpackEntries;
        var bytes = 0L;
        for (var cursor = members.At(0); isSmall && !cursor.IsEnd; cursor.MoveNext())
        {
            var length = RankedSet.GetMember(cursor.Block).Length;
            bytes += length + DoubleText.MaxBytes + (2 * ListpackEntry.MaxOverheadBytes);
            isSmall = length <= settings.ZsetMaxListpackValue && bytes <= settings.MaxPackedBytes;
        }

        return isSmall;
    }

    private void Visit(ZsetCursor cursor, ElementAction action)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        Visit(cursor.Member(scratch), cursor.Score, action);
    }

    private void Visit(ReadOnlySpan<byte> member, double score, ElementAction action)
    {
        // Format the score as its encoding stores it. A listpack stores whole numbers up to 2^62 without an exponent.
        Span<byte> text = stackalloc byte[DoubleText.MaxBytes];
        var length = IsSmall ? DoubleText.FormatPacked(score, text) : DoubleText.Format(score, text);
        action(member, text[..length]);
    }

    private void SetListpack(PackedZset small) => entry.ValueBlock = small.Members.Block;
}
