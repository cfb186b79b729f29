namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>Counts the requests that a follower has forwarded to the leader, and their failures.</summary>
internal sealed class ProxyStatistics
{
    public long Requests { get; set; }

    /// <summary>Gets or sets the number of requests that didn't reach the leader and therefore weren't executed.</summary>
    public long FailedRequests { get; set; }

    /// <summary>Gets or sets the number of requests that were sent but received no reply. They may have been executed.</summary>
    public long FailedReplies { get; set; }
}
