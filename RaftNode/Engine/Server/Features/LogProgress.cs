namespace RaftNode.Server.Features;

/// <summary>The position of a server's data in the log of its group.</summary>
/// <param name="Executed">The last entry that the data has; null while the data is loading, or has changes without an entry.</param>
/// <param name="Committed">The index up to which the entries that the data has are committed.</param>
/// <param name="IsCurrent">Whether the member leads, or had all that the leader has committed a moment ago.</param>
internal readonly record struct LogProgress(long? Executed, long Committed, bool IsCurrent)
{
    /// <summary>A single server's changes are final at once.</summary>
    public static LogProgress Alone => new(Executed: 0, Committed: 0, IsCurrent: true);
}
