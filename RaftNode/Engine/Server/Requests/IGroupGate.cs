using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>The one door from a request to the Raft group.</summary>
internal interface IGroupGate
{
    /// <summary>Decides one attempt of a command, and changes nothing. A command that had to wait makes a new attempt.</summary>
    Decision Decide(Session session, Command command, in RespRequest request);

    /// <summary>Acts on the decision for a command that no guard has refused or delayed.</summary>
    GateOutcome Carry(in Decision decision, Session session, Command command, in RespRequest request, RespWriter reply);

    /// <summary>Notes that a client gets the error of a decision.</summary>
    void NoteRefused(in Decision decision, Session session);

    /// <summary>Whether the leader still owes replies to requests that were forwarded for a client.</summary>
    bool OwesReplies(Session session);

    /// <summary>Whether one of those replies may take any time, as that of BLPOP does.</summary>
    bool MayTakeLong(Session session);

    /// <summary>Holds a client until the owed replies have come, so that its replies stay in order.</summary>
    void AwaitReplies(Session session);

    /// <summary>Answers the owed replies with errors, since the client has broken the protocol.</summary>
    void AbandonReplies(Session session);
}
