using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Blocking;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Clients that are blocked until the group has done something. They are answered before <see cref="HeldReplies"/> takes the replies of a
/// round, since a later reply would overtake the held ones.
/// </summary>
internal sealed class GroupBlockedClients(BlockedClients blocked)
{
    private readonly List<(Session Session, BlockedRequest Waiting, Func<bool> IsOver)> _waits = [];

    public bool HasReady => _waits.Exists(static wait => wait.IsOver());

    /// <summary>Blocks a client until a condition holds or the deadline passes. It is answered the same way in both cases.</summary>
    public void Add(CommandContext context, long deadline, Func<bool> isOver, Action<RespWriter> answer)
    {
        context.Block(deadline, answer);
        var session = (Session)context.Client;
        _waits.Add((session, session.Blocked!, isOver));
    }

    /// <summary>Blocks a client until <paramref name="outcome"/> returns its reply: a status that begins with OK, or an error.</summary>
    public void Await(CommandContext context, Func<string?> outcome) =>
        Add(context, BlockingTimeout.Never, () => outcome() is not null, reply =>
        {
            ReadOnlySpan<byte> text = Errors.BytesOf(outcome() ?? "ERR unblocked before it was done; it goes on");
            if (text.StartsWith("OK"u8))
            {
                reply.WriteSimpleString(text);
            }
            else
            {
                context.ErrorCounts.Add(text);
                reply.WriteError(text);
            }
        });

    /// <summary>Blocks a client until some work is done and has taken effect.</summary>
    /// <param name="context">The command.</param>
    /// <param name="begin">Begins the work, which calls back with null or an error.</param>
    /// <param name="outcome">Gets the milliseconds since the work succeeded, and returns the reply, or null to wait longer.</param>
    public void Await(CommandContext context, Action<Action<string?>> begin, Func<long, string?> outcome)
    {
        long? doneAt = null;
        string? problem = null;
        Await(context, () => doneAt is { } time ? problem ?? outcome(context.State.RealNow - time) : null);
        begin(result => (problem, doneAt) = (result, context.State.RealNow));
    }

    /// <summary>Answers the clients whose wait is over, in order of arrival.</summary>
    public void Answer()
    {
        if (_waits.Count > 0)
        {
            _waits.RemoveAll(TryAnswer);
        }
    }

    private bool TryAnswer((Session Session, BlockedRequest Waiting, Func<bool> IsOver) wait) =>
        !ReferenceEquals(wait.Session.Blocked, wait.Waiting) || (wait.IsOver() && blocked.TryUnblock(wait.Session, withError: false));
}
