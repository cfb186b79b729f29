using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>
/// Provides access to the hash value of a key. A small hash is stored in a listpack. A large hash, or a hash with field TTLs, is stored in
/// a hash table.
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

    public static HashValue From(Entry entry, ObjectStore objects) => new(entry, objects);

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
            var offset = small.Find(field, step: 2);
            if (offset < 0)
            {
                return false;
            }

            value = small[small.Next(offset)].Text(scratch);
            return true;
        }

        var block = Table.Find(field);
        if (block.IsNone)
        {
            return false;
        }

        value = FieldTable.GetValue(block);
        return true;
    }

    public bool Contains(ReadOnlySpan<byte> field) => IsSmall ? Small.Find(field, step: 2) >= 0 : !Table.Find(field).IsNone;

    /// <summary>Returns a field's expiration time in Unix milliseconds, or 0 if the field has no TTL or doesn't exist.</summary>
    public long GetExpiry(ReadOnlySpan<byte> field) => IsSmall ? 0 : Table.GetExpiry(field);

    /// <summary>Sets the expiration time of an existing field, in Unix milliseconds. A value of 0 removes the TTL.</summary>
    public void SetExpiry(Keyspace database, ReadOnlySpan<byte> field, long expiresAt)
    {
        if (expiresAt == 0 && GetExpiry(field) == 0)
        {
            return;
        }

        if (IsSmall)
        {
            ConvertToTable();
        }

        Table.SetExpiry(field, expiresAt);
        database.TrackFieldTtls(entry);
    }

    /// <summary>
    /// Sets a field and returns whether it was added. Overwriting a field clears its TTL unless <paramref name="keepTtl"/> is set.
    /// </summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, StoreSettings settings, bool keepTtl = false)
    {
        if (IsSmall && !FitsInListpack(field.Length, value.Length, settings))
        {
            ConvertToTable();
        }

        if (!IsSmall)
        {
            return Table.Set(field, value, keepTtl);
        }

        var small = Small;
        var offset = small.Find(field, step: 2);
        if (offset >= 0)
        {
            entry.ValueBlock = small.Replace(small.Next(offset), value).Block;
            return false;
        }

        entry.ValueBlock = small.Append(field).Append(value).Block;
        ConvertIfNeeded(settings);
        return true;
    }

    /// <summary>Converts the hash to a hash table if it exceeds the listpack limits.</summary>
    public void ConvertIfNeeded(StoreSettings settings)
    {
        if (IsSmall && (Count > settings.HashMaxListpackEntries || Small.TotalBytes > settings.MaxPackedBytes))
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

        var offset = Small.Find(name, step: 2);
        if (offset < 0)
        {
            return false;
        }

        entry.ValueBlock = Small.Remove(offset, 2).Block;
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
            Blocks.ForEach(Table.Scan, block => action(FieldTable.GetField(block), FieldTable.GetValue(block)));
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
        var next = ScanBatch.Run(table.Scan, cursor, count, visited);
        foreach (var block in visited)
        {
            action(FieldTable.GetField(block), FieldTable.GetValue(block));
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
        action(FieldTable.GetField(block), FieldTable.GetValue(block));
    }

    private bool FitsInListpack(int fieldBytes, int valueBytes, StoreSettings settings) =>
        Math.Max(fieldBytes, valueBytes) <= settings.HashMaxListpackValue
            && (long)Small.TotalBytes + fieldBytes + valueBytes <= settings.MaxPackedBytes;

    private void ForEachSmall(ElementAction action)
    {
        var small = Small;
        for (var offset = Listpack.First; offset < small.End; offset = small.Next(small.Next(offset)))
        {
            Visit(offset, action);
        }
    }

    private void Visit(int offset, ElementAction action)
    {
        Span<byte> field = stackalloc byte[PackedElement.ScratchBytes];
        Span<byte> value = stackalloc byte[PackedElement.ScratchBytes];
        var small = Small;
        action(small[offset].Text(field), small[small.Next(offset)].Text(value));
    }

    private void ConvertToTable()
    {
        var table = new FieldTable();
        ForEachSmall((field, value) => table.Set(field, value));
        Listpack.Free(entry.ValueBlock);
        entry.SetEncoding(DataType.Hash, DataEncoding.Table);
        entry.ObjectNumber = objects.Add(table);
    }
}
