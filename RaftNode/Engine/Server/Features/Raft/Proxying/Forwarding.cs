namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>Specifies how a connection's requests are handled when another node is the leader.</summary>
internal enum Forwarding
{
    /// <summary>Requests are forwarded to the leader if <c>raft.follower-proxy</c> is enabled.</summary>
    Yes,

    /// <summary>Requests were already forwarded by a follower, and can be forwarded at most one more time.</summary>
    Once,

    /// <summary>Requests are not forwarded. The client receives a MOVED redirect.</summary>
    No,
}
