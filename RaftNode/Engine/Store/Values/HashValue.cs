using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>
/// Provides access to the hash value of a key. A small hash is stored in a listpack, and a large hash is stored in a hash table.
/// </summary>
internal readonly struct HashValue(Entry entry, ObjectStore objects) : IElementValue<HashValue>
{
    public static DataType Type => DataType.Hash;

    public static bool HasValues => true;

    public Entry Entry => entry;

    public int Count => IsSmall ? Small.Count / 2 : Table.Count;

    private bool IsSmall => entry.Encoding == DataEncoding.Listpack;

    private Listpack Small => new(entry.ValueBlock);

    private FieldTable Table => (FieldTable)objects[entry.ObjectNumber];

    public static HashValue Of(Entry entry, ObjectStore objects) => new(entry, objects);

    /// <summary>Tries to get the value of a field.</summary>
    /// <param name="field">The name of the field.</param>
    /// <param name="scratch">A buffer of <see cref="PackedElement.ScratchBytes"/> bytes, used to format an integer-encoded value.</param>
    /// <param name="value">The value of the field. The span is valid until the hash is modified.</param>
    public bool TryGet(ReadOnlySpan<byte> field, Span<byte> scratch, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (IsSmall)
        {
            var small = Small;
            var place = small.Find(field, step: 2);
            if (place < 0)
            {
                return false;
            }

            value = small[small.Next(place)].Text(scratch);
            return true;
        }

        var block = Table.Find(field);
        if (block.IsNone)
        {
            return false;
        }

        value = FieldTable.ValueOf(block);
        return true;
    }

    public bool Contains(ReadOnlySpan<byte> field) => IsSmall ? Small.Find(field, step: 2) >= 0 : !Table.Find(field).IsNone;

    /// <summary>Returns a field's expiration time in Unix milliseconds, or 0 if the field has no TTL or doesn't exist.</summary>
    public long EndOf(ReadOnlySpan<byte> field) => IsSmall ? 0 : Table.EndOf(field);

    /// <summary>Sets the expiration time of an existing field, in Unix milliseconds. A value of 0 removes the TTL.</summary>
    public void SetEnd(Keyspace database, ReadOnlySpan<byte> field, long endsAt)
    {
        if (endsAt == 0 && EndOf(field) == 0)
        {
            return;
        }

        if (IsSmall)
        {
            BecomeTable();
        }

        Table.SetEnd(field, endsAt);
        database.NoteTimes(entry);
    }

    /// <summary>
    /// Sets a field and returns whether it was added. Overwriting a field clears its TTL unless <paramref name="keepsEnd"/> is set.
    /// </summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, StoreSettings settings, bool keepsEnd = false)
    {
        if (IsSmall && !IsSmallWith(field.Length, value.Length, settings))
        {
            BecomeTable();
        }

        if (!IsSmall)
        {
            return Table.Set(field, value, keepsEnd);
        }

        var small = Small;
        var place = small.Find(field, step: 2);
        if (place >= 0)
        {
            entry.ValueBlock = small.Replace(small.Next(place), value).Block;
            return false;
        }

        entry.ValueBlock = small.Append(field).Append(value).Block;
        FitInto(settings);
        return true;
    }

    /// <summary>Converts the hash to a hash table if it exceeds the listpack limits.</summary>
    public void FitInto(StoreSettings settings)
    {
        if (IsSmall && (Count > settings.HashMaxListpackEntries || Small.TotalBytes > settings.MaxPackedBytes))
        {
            BecomeTable();
        }
    }

    public bool Remove(ReadOnlySpan<byte> name)
    {
        if (!IsSmall)
        {
            return Table.Remove(name);
        }

        var place = Small.Find(name, step: 2);
        if (place < 0)
        {
            return false;
        }

        entry.ValueBlock = Small.Remove(place, 2).Block;
        return true;
    }

    public void ForEach(ElementAction action)
    {
        if (IsSmall)
        {
            ForEachSmall(action);
        }
        else
        {
            Blocks.ForEach(Table.Scan, block => action(FieldTable.FieldOf(block), FieldTable.ValueOf(block)));
        }
    }

    public ulong Scan(ulong cursor, long count, ElementAction action)
    {
        if (IsSmall)
        {
            ForEachSmall(action);
            return 0;
        }

        var visited = new List<Address>();
        var table = Table;
        var next = ScanRounds.Run(table.Scan, cursor, count, visited);
        foreach (var block in visited)
        {
            action(FieldTable.FieldOf(block), FieldTable.ValueOf(block));
        }

        return next;
    }

    public void Pick(Random random, ElementAction action)
    {
        if (IsSmall)
        {
            Visit(Small.Seek(2L * random.Next(Count)), action);
            return;
        }

        var block = Table.Pick(random);
        action(FieldTable.FieldOf(block), FieldTable.ValueOf(block));
    }

    private bool IsSmallWith(int fieldBytes, int valueBytes, StoreSettings settings) =>
        Math.Max(fieldBytes, valueBytes) <= settings.HashMaxListpackValue
            && (long)Small.TotalBytes + fieldBytes + valueBytes <= settings.MaxPackedBytes;

    private void ForEachSmall(ElementAction action)
    {
        var small = Small;
        for (var place = Listpack.First; place < small.End; place = small.Next(small.Next(place)))
        {
            Visit(place, action);
        }
    }

    private void Visit(int place, ElementAction action)
    {
        Span<byte> field = stackalloc byte[PackedElement.ScratchBytes];
        Span<byte> value = stackalloc byte[PackedElement.ScratchBytes];
        var small = Small;
        action(small[place].Text(field), small[small.Next(place)].Text(value));
    }

    private void BecomeTable()
    {
        var table = new FieldTable();
        ForEachSmall((field, value) => table.Set(field, value));
        Listpack.Free(entry.ValueBlock);
        entry.Become(DataType.Hash, DataEncoding.Table);
        entry.ObjectNumber = objects.Add(table);
    }
}
