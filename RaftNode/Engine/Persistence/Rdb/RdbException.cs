namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Thrown when RDB data is invalid, truncated, or unsupported. Data that was already read from the file must be discarded.
/// </summary>
/// <param name="reason">The description of the error, without the offset.</param>
/// <param name="offset">The byte offset of the error.</param>
internal sealed class RdbException(string reason, long offset) : Exception($"{reason} (at offset {offset})")
{
    /// <summary>Gets the description of the error, without the offset.</summary>
    public string Reason { get; } = reason;

    /// <summary>Gets the byte offset of the error.</summary>
    public long Offset { get; } = offset;

    /// <summary>Gets a value indicating whether the data is valid but uses a feature that this server doesn't support.</summary>
    public bool IsUnsupported { get; init; }
}
