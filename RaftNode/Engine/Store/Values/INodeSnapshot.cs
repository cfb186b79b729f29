namespace RaftNode.Store.Values;

/// <summary>A snapshot that reads the nodes of a list or a stream.</summary>
internal interface INodeSnapshot
{
    /// <summary>A node is about to change or to go. Answers whether the snapshot has yet to read it, and frees it then.</summary>
    bool Keeps(int node);
}
