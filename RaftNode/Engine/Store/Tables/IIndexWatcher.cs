using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>Observes the blocks of an index. A change is reported as a removal and an addition.</summary>
internal interface IIndexWatcher
{
    /// <summary>A block is about to be removed or to change.</summary>
    void Leaving(Address block, ulong hash);

    /// <summary>A block was added or has changed.</summary>
    void Entered(Address block, ulong hash);
}
