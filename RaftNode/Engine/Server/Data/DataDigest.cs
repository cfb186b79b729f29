using System.Buffers.Binary;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Data;

/// <summary>
/// Computes a digest of keys and values that doesn't depend on their encoding. Expired keys that haven't been removed yet are included.
/// </summary>
internal sealed class DataDigest(ObjectStore objects, Action<ReadOnlySpan<byte>, Span<byte>>? hash = null)
{
    private readonly ValueDigest _value = new(hash);

    /// <summary>Computes the digest of all databases.</summary>
    public ValueDigest Compute(IReadOnlyList<Keyspace> databases)
    {
        var all = new ValueDigest(hash);
        foreach (var database in databases.Where(database => database.Count > 0))
        {
            AppendNumber(all, database.Number);
            Blocks.ForEach(database.Scan, block =>
            {
                var entry = new Entry(block);
                _value.Clear();
                _value.Append(entry.Key);
                Append(entry);
                all.Add(_value.Bytes);
            });
        }

        return all;
    }

    /// <summary>Computes the digest of a single value, excluding its key.</summary>
    public ValueDigest Compute(Entry entry)
    {
        _value.Clear();
        Append(entry);
        return _value;
    }

    private void Append(Entry entry)
    {
        AppendNumber(_value, (int)entry.Type);
        TypeTable.Get(entry).AddToDigest(_value, entry, objects);
        if (entry.ExpiresAt != 0)
        {
            _value.Add("!!expire!!"u8);
        }
    }

    private static void AppendNumber(ValueDigest digest, int number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        digest.Append(bytes);
    }
}
