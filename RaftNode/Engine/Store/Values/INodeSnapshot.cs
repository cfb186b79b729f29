namespace RaftNode.Store.Values;

/// <summary>Represents a snapshot that is reading the nodes of a list or a stream.</summary>
internal interface INodeSnapshot
{
    /// <summary>
    /// Called before a node is modified or freed. Returns <see langword="true"/> if the snapshot still needs the node, in which case it
    /// takes ownership and frees it later.
    /// </summary>
    bool TryRetain(int node);
}
