namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>The treatment of a connection's requests where another server leads.</summary>
internal enum Forwarding
{
    /// <summary>The requests are forwarded, if <c>raft.follower-proxy</c> is on.</summary>
    Yes,

    /// <summary>The requests come from a follower. They are forwarded one more time at most.</summary>
    Once,

    /// <summary>The client gets MOVED.</summary>
    No,
}
