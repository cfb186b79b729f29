namespace RaftNode.Persistence.Snapshots;

/// <summary>Specifies the limits on the work done in one snapshot step.</summary>
internal sealed record SnapshotLimits
{
    /// <summary>
    /// Gets the maximum number of elements in a hash, set, or sorted set that is written in a single step, which takes tens of
    /// microseconds. This is also the number of pending stream entries written per step.
    /// </summary>
    public int ElementsPerStep { get; init; } = 512;

    /// <summary>
    /// Gets the maximum number of nodes in a list that is written in a single step. By default, a node is at most 8 KB unless it holds a
    /// single large element.
    /// </summary>
    public int NodesPerStep { get; init; } = 16;

    /// <summary>
    /// Gets the maximum size, in bytes, of a collection that is written in a single step. Copying this much data takes tens of
    /// microseconds.
    /// </summary>
    public int BytesPerStep { get; init; } = 256 * 1024;

    /// <summary>
    /// Gets the maximum length of a string that is written in a single step, which takes a few milliseconds. Longer strings are written in
    /// chunks and are not compressed.
    /// </summary>
    public int StringBytesPerStep { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// Gets the size, in bytes, of the chunks passed to the writer thread. The default keeps the per-chunk overhead low while still fitting
    /// in the CPU cache.
    /// </summary>
    public int ChunkBytes { get; init; } = 64 * 1024;
}
