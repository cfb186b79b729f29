namespace RaftNode.Store.Streams;

/// <summary>Flags at the head of an entry of a node; the numbers are in files.</summary>
[Flags]
internal enum StreamFlags
{
    None = 0,

    /// <summary>The entry was removed, and stays where it is as long as its node has others.</summary>
    Deleted = 1,

    /// <summary>The entry has the fields of the node's master entry, which are not written again.</summary>
    SameFields = 2,
}
