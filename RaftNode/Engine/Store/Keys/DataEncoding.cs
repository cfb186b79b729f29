namespace RaftNode.Store.Keys;

/// <summary>Specifies the in-memory representation of a value. <c>OBJECT ENCODING</c> reports the corresponding Redis name.</summary>
internal enum DataEncoding : byte
{
    /// <summary>A string that is stored as a 64-bit integer.</summary>
    Integer,

    /// <summary>A string of at most 44 bytes that hasn't been modified in place.</summary>
    Embedded,

    /// <summary>A string that uses neither the integer encoding nor the embedded encoding.</summary>
    Raw,

    /// <summary>A small list, hash, or sorted set that is stored in a single listpack.</summary>
    Listpack,

    /// <summary>A small set of integers that is stored as a sorted array.</summary>
    Intset,

    /// <summary>A large list that is stored as a sequence of listpacks.</summary>
    Quicklist,

    /// <summary>A large set or hash that is stored as a hash table.</summary>
    Table,

    /// <summary>A large sorted set. The name matches the Redis encoding, although this implementation doesn't use a skip list.</summary>
    Skiplist,

    /// <summary>A hash table in which some fields have, or recently had, an expiration time.</summary>
    TableWithTtls,

    /// <summary>A stream that is stored as a sequence of listpacks ordered by entry ID.</summary>
    Stream,
}
