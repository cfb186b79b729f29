namespace RaftNode.Server.Features;

/// <summary>Describes how far a server has applied and committed the Raft log.</summary>
/// <param name="Applied">
/// The index of the last applied entry, or null if the data is loading or has changes that aren't in a log entry yet.
/// </param>
/// <param name="Committed">The node's commit index.</param>
/// <param name="IsCurrent">Whether the node is the leader or has recently caught up with the leader's commit index.</param>
internal readonly record struct LogProgress(long? Applied, long Committed, bool IsCurrent)
{
    /// <summary>Gets the progress of a standalone server, whose changes are final immediately.</summary>
    public static LogProgress Standalone => new(Applied: 0, Committed: 0, IsCurrent: true);
}
