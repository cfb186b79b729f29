using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Maintenance;

/// <summary>
/// The former leader's clients that find the master by asking all members for INFO replication, as StackExchange.Redis does. Such a client
/// fails writes while it knows no master. So the former leader answers last, when the client has heard the new one.
/// </summary>
/// <param name="holds">Resumes suspended clients.</param>
/// <param name="state">Provides the current time.</param>
/// <param name="prompt">Makes the clients ask.</param>
internal sealed class RoleSeekers(ClientHolds holds, StoreState state, Action prompt)
{
    /// <summary>The time in which a busy client gets a reply and acts on it, in milliseconds.</summary>
    private const int ReactionTime = 200;

    private readonly HashSet<Session> _unaware = [];
    private readonly Queue<(Session Session, long DueAt)> _asking = new();
    private long _answeredAt;
    private long _promptedAt;

    /// <summary>Whether all clients have learnt this server's role, and have had time to act on it.</summary>
    public bool HaveMoved => _unaware.Count == 0 && _asking.Count == 0 && state.RealNow - _answeredAt >= ReactionTime;

    public static bool IsRoleQuestion(Command command, in RespRequest request) =>
        command.Name == "info" && request.Count == 2 && Ascii.EqualsIgnoreCase(request[1], "replication"u8);

    /// <summary>Adds a client that takes this server for the master still.</summary>
    public void Add(Session session)
    {
        _unaware.Add(session);
        _promptedAt = state.RealNow;
    }

    public bool IsUnaware(Session session) => _unaware.Count > 0 && _unaware.Contains(session);

    public void Forget(Session session) => _unaware.Remove(session);

    /// <summary>Delays the answer to a held client's question for the role.</summary>
    public void Delay(Session session)
    {
        _unaware.Remove(session);
        _asking.Enqueue((session, state.RealNow + ReactionTime));
    }

    /// <summary>
    /// Answers CONFIG GET replica-read-only with "no", which is true of a forwarded client. The client would else fail the writes that it
    /// has queued for this server at the moment when it learns the role.
    /// </summary>
    public bool TryAnswerReadOnly(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        if (!IsUnaware(session) || session.Transaction is not null || !IsReadOnlyQuestion(command, request))
        {
            return false;
        }

        reply.Write(NestedReply.Map((Encoding.ASCII.GetString(request[2]), "no")));
        return true;
    }

    public void Step(bool mayPrompt)
    {
        var now = state.RealNow;
        while (_asking.TryPeek(out var next) && next.DueAt <= now)
        {
            _answeredAt = now;
            holds.Release(_asking.Dequeue().Session, Hold.Group);
        }

        // A client ignores the prompt while an earlier search of its own is under way.
        if (mayPrompt && _unaware.Count > 0 && now - _promptedAt >= ReactionTime)
        {
            _promptedAt = now;
            prompt();
        }
    }

    private static bool IsReadOnlyQuestion(Command command, in RespRequest request) =>
        command.Name == "config|get" && request.Count == 3 && Ascii.EqualsIgnoreCase(request[2], "replica-read-only"u8);
}
