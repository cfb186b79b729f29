using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Maintenance;

/// <summary>
/// Tracks the former leader's clients that discover the master by sending INFO replication to every node, as StackExchange.Redis does.
/// </summary>
/// <remarks>
/// These clients fail writes while they know of no master. The former leader therefore delays its reply, so that the client hears from the
/// new leader first.
/// </remarks>
/// <param name="holds">Resumes suspended clients.</param>
/// <param name="state">Provides the current time.</param>
/// <param name="prompt">Prompts the clients to query the node roles again.</param>
internal sealed class RoleDiscoveryClients(ClientHolds holds, StoreState state, Action prompt)
{
    /// <summary>The time, in milliseconds, allowed for a busy client to receive a reply and act on it.</summary>
    private const int ReactionTime = 200;

    private readonly HashSet<Session> _unaware = [];
    private readonly Queue<(Session Session, long DueAt)> _delayed = new();
    private long _repliedAt;
    private long _promptedAt;

    /// <summary>Gets whether all tracked clients have learned this node's new role and have had time to act on it.</summary>
    public bool HaveMoved => _unaware.Count == 0 && _delayed.Count == 0 && state.RealNow - _repliedAt >= ReactionTime;

    public static bool IsRoleQuery(Command command, in RespRequest request) =>
        command.Name == "info" && request.Count == 2 && Ascii.EqualsIgnoreCase(request[1], "replication"u8);

    /// <summary>Starts tracking a client that still considers this node the master.</summary>
    public void Add(Session session)
    {
        _unaware.Add(session);
        _promptedAt = state.RealNow;
    }

    public bool IsUnaware(Session session) => _unaware.Count > 0 && _unaware.Contains(session);

    public void Forget(Session session) => _unaware.Remove(session);

    /// <summary>Schedules a delayed reply to a suspended client's INFO replication request.</summary>
    public void Delay(Session session)
    {
        _unaware.Remove(session);
        _delayed.Enqueue((session, state.RealNow + ReactionTime));
    }

    /// <summary>
    /// Replies "no" to CONFIG GET replica-read-only, which is accurate for a client whose writes are forwarded. Otherwise, the client would
    /// fail the writes queued for this node as soon as it learns that the node is a replica.
    /// </summary>
    public bool TryReplyReadOnly(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        if (!IsUnaware(session) || session.Transaction is not null || !IsReadOnlyQuery(command, request))
        {
            return false;
        }

        reply.Write(NestedReply.Map((Encoding.ASCII.GetString(request[2]), "no")));
        return true;
    }

    public void Step(bool canPrompt)
    {
        var now = state.RealNow;
        while (_delayed.TryPeek(out var next) && next.DueAt <= now)
        {
            _repliedAt = now;
            holds.Release(_delayed.Dequeue().Session, Hold.Raft);
        }

        // Repeat the prompt, because a client ignores it while an earlier discovery is still in progress.
        if (canPrompt && _unaware.Count > 0 && now - _promptedAt >= ReactionTime)
        {
            _promptedAt = now;
            prompt();
        }
    }

    private static bool IsReadOnlyQuery(Command command, in RespRequest request) =>
        command.Name == "config|get" && request.Count == 3 && Ascii.EqualsIgnoreCase(request[2], "replica-read-only"u8);
}
