namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>Describes a pending reply from the leader to a forwarded request.</summary>
/// <param name="Use">Specifies how the reply is handled.</param>
/// <param name="SkipCount">The number of preceding replies to discard, which are the replies to MULTI and the queued commands.</param>
/// <param name="MayTakeLong">Whether the leader may block before replying, as it does for BLPOP.</param>
/// <param name="RequestEnd">
/// The stream offset of the end of the request. The leader can't execute the request until all bytes up to this offset are sent.
/// </param>
internal readonly record struct PendingReply(ReplyUse Use, int SkipCount, bool MayTakeLong, long RequestEnd)
{
    /// <summary>Gets an optional function that returns a local count to add to the leader's integer reply.</summary>
    public Func<int>? LocalCount { get; init; }

    /// <summary>Gets an optional callback that is invoked after the client has been given the reply or an error.</summary>
    public Action? OnReplied { get; init; }
}

/// <summary>Specifies how a reply from the leader is handled.</summary>
internal enum ReplyUse
{
    /// <summary>The reply is relayed to the client.</summary>
    Client,

    /// <summary>The reply is discarded because the client disabled replies with CLIENT REPLY.</summary>
    None,

    /// <summary>The reply belongs to this node's own connection handshake. An error reply closes the connection.</summary>
    Handshake,
}
