using System.Buffers.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Numbers;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>
/// Provides access to the set value of a key. A small set of integers is stored in an intset, and any other set is stored in a hash table.
/// </summary>
internal readonly struct SetValue(Entry entry, ObjectStore objects) : IElementValue<SetValue>
{
    public static DataType Type => DataType.Set;

    public static bool HasValues => false;

    public Entry Entry => entry;

    public int Count => IsSmall ? Small.Count : Table.Count;

    private bool IsSmall => entry.Encoding == DataEncoding.Intset;

    private Intset Small => new(entry.ValueBlock);

    private MemberTable Table => (MemberTable)objects[entry.ObjectNumber];

    public static SetValue From(Entry entry, ObjectStore objects) => new(entry, objects);

    /// <summary>Creates an empty set under a key, replacing any existing value. The caller must add at least one member.</summary>
    public static SetValue Create(Keyspace database, in KeyLookup lookup, ReadOnlySpan<byte> key, ObjectStore objects) =>
        new(database.SetBlock(lookup, key, DataType.Set, DataEncoding.Intset, Intset.Create().Block), objects);

    public bool Contains(ReadOnlySpan<byte> member) =>
        IsSmall ? IntegerText.TryParse(member, out var number) && Small.Contains(number) : Table.Contains(member);

    /// <summary>Adds a member. Returns <see langword="false"/> if the member already exists.</summary>
    public bool Add(ReadOnlySpan<byte> member, StoreSettings settings)
    {
        var isNumber = IntegerText.TryParse(member, out var number);
        if (IsSmall && !isNumber)
        {
            ConvertToTable();
        }

        if (!IsSmall)
        {
            return Table.Add(member);
        }

        if (Small.Add(number) is not { } grown)
        {
            return false;
        }

        entry.ValueBlock = grown.Block;
        ConvertIfNeeded(settings);
        return true;
    }

    /// <summary>
    /// Converts the set to a hash table if it exceeds the intset limits. The size check assumes that every member could widen to 64 bits.
    /// </summary>
    public void ConvertIfNeeded(StoreSettings settings)
    {
        if (IsSmall && Count > Math.Min(settings.SetMaxIntsetEntries, settings.MaxPackedBytes / sizeof(long)))
        {
            ConvertToTable();
        }
    }

    public bool Remove(ReadOnlySpan<byte> name)
    {
        if (!IsSmall)
        {
            return Table.Remove(name);
        }

        if (!IntegerText.TryParse(name, out var number) || Small.Remove(number) is not { } shrunk)
        {
            return false;
        }

        entry.ValueBlock = shrunk.Block;
        return true;
    }

    public void ForEach(ElementAction action)
    {
        if (IsSmall)
        {
            for (var i = 0; i < Small.Count; i++)
            {
                Visit(i, action);
            }
        }
        else
        {
            Blocks.ForEach(Table.Scan, block => action(MemberTable.GetMember(block), default));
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
        var next = ScanBatch.Run(Table.Scan, cursor, count, visited);
        foreach (var block in visited)
        {
            action(MemberTable.GetMember(block), default);
        }

        return next;
    }

    public void Pick(Random random, ElementAction action)
    {
        if (IsSmall)
        {
            Visit(random.Next(Small.Count), action);
        }
        else
        {
            action(MemberTable.GetMember(Table.Pick(random)), default);
        }
    }

    private void Visit(int position, ElementAction action)
    {
        Span<byte> digits = stackalloc byte[IntegerText.MaxBytes];
        Utf8Formatter.TryFormat(Small[position], digits, out var length);
        action(digits[..length], default);
    }

    private void ConvertToTable()
    {
        var table = new MemberTable();
        ForEach((member, _) => table.Add(member));
        Intset.Free(entry.ValueBlock);
        entry.SetEncoding(DataType.Set, DataEncoding.Table);
        entry.ObjectNumber = objects.Add(table);
    }
}
