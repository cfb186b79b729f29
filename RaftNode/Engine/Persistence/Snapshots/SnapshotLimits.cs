namespace RaftNode.Persistence.Snapshots;

/// <summary>The limits of one step of a snapshot.</summary>
internal sealed record SnapshotLimits
{
    /// <summary>
    /// The most elements of a hash, set or sorted set that is written at once, which takes some tens of microseconds. It is also the number
    /// of a stream's pending entries in one step.
    /// </summary>
    public int ElementsAtOnce { get; init; } = 512;

    /// <summary>
    /// A list of no more nodes is written at once. Its nodes are up to 8 KB long unless configured otherwise or of one long element.
    /// </summary>
    public int NodesAtOnce { get; init; } = 16;

    /// <summary>The most memory of a value with few elements that is written at once. Copying it takes some tens of microseconds.</summary>
    public int BytesAtOnce { get; init; } = 256 * 1024;

    /// <summary>
    /// A string of no more bytes is written at once, which takes some milliseconds, and compressed. A longer one is written as it is, in
    /// pieces.
    /// </summary>
    public int StringBytesAtOnce { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// The number of bytes that are handed on at once: enough that handing on costs little, few enough for the processor's cache.
    /// </summary>
    public int PieceBytes { get; init; } = 64 * 1024;
}
