namespace RaftNode.Store.Keys;

/// <summary>
/// The type of a key's value. The numbers are those of Redis's old RDB files, which know no other encodings of the types.
/// </summary>
internal enum DataType : byte
{
    String = 0,
    List = 1,
    Set = 2,
    SortedSet = 3,
    Hash = 4,

    /// <summary>Redis counts the values of modules as 5.</summary>
    Stream = 6,
}
