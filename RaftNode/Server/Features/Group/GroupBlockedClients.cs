using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Blocking;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Group;

/// <summary>
/// Clients that wait for something that the group does. They are answered before <see cref="HeldReplies"/> looks at what clients were given in a
/// round: what is written after that would be sent ahead of what waits.
/// </summary>
internal sealed class GroupBlockedClients(BlockedClients blocked)
{
    private readonly List<(Session Session, BlockedClient Waiting, Func<bool> IsOver)> _waits = [];

    /// <summary>Whether somebody is to be answered.</summary>
    public bool HasReady => _waits.Exists(static wait => wait.IsOver());

    /// <summary>Makes the client of a command wait.</summary>
    /// <param name="context">The command.</param>
    /// <param name="deadline">The time at which it is answered in any case, as <see cref="BlockingTimeout"/> has it.</param>
    /// <param name="isOver">Whether it need not wait any longer.</param>
    /// <param name="answer">Writes the reply, for one reason or the other.</param>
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
        Await(context, () => doneAt is { } time ? problem ?? outcome(context.State.Now - time) : null);
        begin(result => (problem, doneAt) = (result, context.State.Now));
    }

    /// <summary>Answers those who need not wait any longer, in the order in which they came.</summary>
    public void Answer()
    {
        if (_waits.Count > 0)
        {
            _waits.RemoveAll(TryAnswer);
        }
    }

    private bool TryAnswer((Session Session, BlockedClient Waiting, Func<bool> IsOver) wait)
    {
        if (wait.Session.Blocked != wait.Waiting)
        {
            return true;
        }

        return wait.IsOver() && blocked.TryUnblock(wait.Session, withError: false);
    }
}
