namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>A reply that the leader owes.</summary>
/// <param name="Use">The use of the reply.</param>
/// <param name="HiddenBefore">The number of replies to hide before it: those to MULTI and the queued commands.</param>
/// <param name="MayTakeLong">Whether the leader may wait for something before it answers, as with BLPOP.</param>
/// <param name="RequestEnd">The offset at which the request ends. The leader cannot execute it before that is sent.</param>
internal readonly record struct OwedReply(ReplyUse Use, int HiddenBefore, bool MayTakeLong, long RequestEnd)
{
    /// <summary>The part of the number that this server adds to the leader's answer, or null.</summary>
    public Func<int>? Addend { get; init; }

    /// <summary>Runs once the client has the reply or an error in its place; may be null.</summary>
    public Action? Answered { get; init; }
}

/// <summary>The use of a reply from the leader.</summary>
internal enum ReplyUse
{
    /// <summary>The client gets the reply.</summary>
    Client,

    /// <summary>The client wants no reply, after CLIENT REPLY.</summary>
    None,

    /// <summary>The reply answers this server's own set-up of the connection. An error ends the connection.</summary>
    Own,
}
