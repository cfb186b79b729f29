using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>Defines how an index extracts the key from a memory block.</summary>
internal interface IBlockLayout
{
    /// <summary>Returns the key of a block, as a span over the block's own memory.</summary>
    static abstract ReadOnlySpan<byte> GetKey(Address block);
}
