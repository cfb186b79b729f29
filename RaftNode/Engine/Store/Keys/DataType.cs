namespace RaftNode.Store.Keys;

/// <summary>
/// Specifies the type of a key's value. The numeric values match the object type codes in Redis, such as <c>OBJ_STRING</c>.
/// </summary>
internal enum DataType : byte
{
    String = 0,
    List = 1,
    Set = 2,
    SortedSet = 3,
    Hash = 4,

    /// <summary>A stream. The value 5 is skipped because Redis uses it for module types.</summary>
    Stream = 6,
}
