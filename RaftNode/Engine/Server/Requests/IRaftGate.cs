using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Routes client requests on a Raft node. This is the request pipeline's only entry point into Raft.</summary>
internal interface IRaftGate
{
    /// <summary>Decides how to route a command, without side effects. A delayed command gets a new decision when it is retried.</summary>
    RoutingDecision Decide(Session session, Command command, in RespRequest request);

    /// <summary>Acts on the routing decision for a command that no guard has rejected or delayed.</summary>
    GateResult Apply(in RoutingDecision decision, Session session, Command command, in RespRequest request, RespWriter reply);

    /// <summary>Records that a client's command was rejected by a routing decision.</summary>
    void RecordRejection(in RoutingDecision decision, Session session);

    /// <summary>Returns whether the client has forwarded requests that the leader hasn't replied to yet.</summary>
    bool HasPendingReplies(Session session);

    /// <summary>Returns whether the client has an outstanding forwarded request that can block indefinitely, such as BLPOP.</summary>
    bool MayBlock(Session session);

    /// <summary>Suspends a client until the leader has replied to its forwarded requests, so that the replies stay in order.</summary>
    void AwaitReplies(Session session);

    /// <summary>Fails the client's outstanding forwarded requests with errors after the client has caused a protocol error.</summary>
    void AbandonReplies(Session session);
}
