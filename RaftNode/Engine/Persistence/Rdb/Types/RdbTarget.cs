using RaftNode.Store.Keys;
using RaftNode.Store.Memory;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Identifies the database and key in which a loaded value is stored.</summary>
internal readonly ref struct RdbTarget(Keyspace database, KeyLookup lookup, ReadOnlySpan<byte> key)
{
    public Keyspace Database { get; } = database;

    public KeyLookup Lookup { get; } = lookup;

    public ReadOnlySpan<byte> Key { get; } = key;

    public Entry SetBlock(DataType type, DataEncoding encoding, Address block) => Database.SetBlock(Lookup, Key, type, encoding, block);

    public Entry SetObject(DataType type, DataEncoding encoding, IStoredValue value) =>
        Database.SetObject(Lookup, Key, type, encoding, value);

    /// <summary>
    /// Looks up the key again and returns an updated target. Use this method after a value has been stored under the key.
    /// </summary>
    public RdbTarget Refresh() => new(Database, Database.Locate(Key), Key);
}
