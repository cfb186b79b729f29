namespace RaftNode.Persistence.Rdb;

/// <summary>An RDB file is invalid or ends too early. None of its data may be used.</summary>
/// <param name="problem">The description of the error, without its place.</param>
/// <param name="offset">The place of the error, in bytes from the start.</param>
internal sealed class RdbException(string problem, long offset) : Exception($"{problem} (at offset {offset})")
{
    /// <summary>The description of the error, without its place.</summary>
    public string Problem { get; } = problem;

    /// <summary>The place of the error, in bytes from the start.</summary>
    public long Offset { get; } = offset;

    /// <summary>Whether the data is sound, but of a kind that this server does not have.</summary>
    public bool IsUnsupported { get; init; }
}
