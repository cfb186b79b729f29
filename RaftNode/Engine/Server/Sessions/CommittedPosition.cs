namespace RaftNode.Server.Sessions;

/// <summary>
/// Records the last Raft log entry that a client's replies depend on. The client's last write is in that entry or an earlier one.
/// </summary>
internal sealed class CommittedPosition
{
    public long Index { get; set; }
}
