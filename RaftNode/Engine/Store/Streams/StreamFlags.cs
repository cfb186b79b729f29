namespace RaftNode.Store.Streams;

/// <summary>Specifies the flags of a stream entry. The numeric values are stored in RDB files.</summary>
[Flags]
internal enum StreamFlags
{
    None = 0,

    /// <summary>The entry has been deleted. It remains as a tombstone while its node has live entries.</summary>
    Deleted = 1,

    /// <summary>The entry has the same field names as the node's master entry, so only its values are stored.</summary>
    SameFields = 2,
}
