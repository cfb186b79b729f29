namespace RaftNode.Persistence.Snapshots;

/// <summary>Specifies the limits on the work done in one snapshot step.</summary>
internal sealed record SnapshotLimits
{
    /// <summary>
    /// Gets the maximum number of elements that a hash, set, or sorted set can have and still be written in a single step. This is also the
    /// number of pending stream entries written per step.
    /// </summary>
    /// <remarks>Writing the default number of elements takes tens of microseconds.</remarks>
    public int ElementsPerStep { get; init; } = 512;

    /// <summary>
    /// Gets the maximum number of nodes that a list can have and still be written in a single step. By default, a node is at most 8 KB
    /// unless it holds a single large element.
    /// </summary>
    public int NodesPerStep { get; init; } = 16;

    /// <summary>
    /// Gets the maximum size, in bytes, of a collection that is written in a single step. Copying this much data takes tens of
    /// microseconds.
    /// </summary>
    public int BytesPerStep { get; init; } = 256 * 1024;

    /// <summary>
    /// Gets the maximum length, in bytes, of a string that is written in a single step. Longer strings are written in chunks and are not
    /// compressed.
    /// </summary>
    /// <remarks>Writing a string of the default length takes a few milliseconds.</remarks>
    public int StringBytesPerStep { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// Gets the size, in bytes, of the chunks passed to the writer thread. The default keeps the per-chunk overhead low while still fitting
    /// in the CPU cache.
    /// </summary>
    public int ChunkBytes { get; init; } = 64 * 1024;
}
