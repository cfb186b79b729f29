namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>Counts the requests that a follower has forwarded to its leader, by their outcome.</summary>
internal sealed class ProxyStatistics
{
    public long Requests { get; set; }

    /// <summary>The requests that did not reach the leader, and were not executed.</summary>
    public long FailedRequests { get; set; }

    /// <summary>The requests to which no reply came; they may have been executed.</summary>
    public long FailedReplies { get; set; }
}
