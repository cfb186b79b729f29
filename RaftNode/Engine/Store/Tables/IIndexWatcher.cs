using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>Observes the blocks of an index. A modification is reported as a removal followed by an addition.</summary>
internal interface IIndexWatcher
{
    /// <summary>Called before a block is removed or modified.</summary>
    void OnRemoving(Address block, ulong hash);

    /// <summary>Called after a block is added or modified.</summary>
    void OnAdded(Address block, ulong hash);
}
