using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Blocking;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft;

/// <summary>Tracks clients that are blocked until a Raft operation completes.</summary>
/// <remarks>
/// These clients are unblocked before <see cref="HeldReplies"/> collects the replies of an event loop iteration. A reply written later
/// would overtake the held replies.
/// </remarks>
internal sealed class RaftBlockedClients(BlockedClients blocked)
{
    private readonly List<(Session Session, BlockedRequest Waiting, Func<bool> IsDone)> _waits = [];

    public bool HasReady => _waits.Exists(static wait => wait.IsDone());

    /// <summary>
    /// Blocks a client until a condition is met or the deadline passes. The same callback writes the reply in both cases.
    /// </summary>
    public void Add(CommandContext context, long deadline, Func<bool> isDone, Action<RespWriter> writeReply)
    {
        context.Block(deadline, writeReply);
        var session = (Session)context.Client;
        _waits.Add((session, session.Blocked!, isDone));
    }

    /// <summary>
    /// Blocks a client until <paramref name="getReply"/> returns a reply. A reply that starts with OK is sent as a simple string, and any
    /// other reply is sent as an error.
    /// </summary>
    public void Await(CommandContext context, Func<string?> getReply) =>
        Add(context, BlockingTimeout.Never, () => getReply() is not null, reply =>
        {
            ReadOnlySpan<byte> text = Errors.GetBytes(getReply() ?? "ERR client was unblocked, but the operation is still in progress");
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

    /// <summary>Starts an operation and blocks the client until the operation has completed and taken effect.</summary>
    /// <param name="context">The context of the current command.</param>
    /// <param name="begin">Starts the operation, which invokes the callback with null on success or with an error message.</param>
    /// <param name="getReply">
    /// Receives the number of milliseconds since the operation succeeded, and returns the reply, or null to keep waiting.
    /// </param>
    public void Await(CommandContext context, Action<Action<string?>> begin, Func<long, string?> getReply)
    {
        long? doneAt = null;
        string? error = null;
        Await(context, () => doneAt is { } time ? error ?? getReply(context.State.RealNow - time) : null);
        begin(result => (error, doneAt) = (result, context.State.RealNow));
    }

    /// <summary>Unblocks and replies to the clients whose condition is met, in arrival order.</summary>
    public void UnblockReady()
    {
        if (_waits.Count > 0)
        {
            _waits.RemoveAll(TryUnblock);
        }
    }

    private bool TryUnblock((Session Session, BlockedRequest Waiting, Func<bool> IsDone) wait) =>
        !ReferenceEquals(wait.Session.Blocked, wait.Waiting) || (wait.IsDone() && blocked.TryUnblock(wait.Session, withError: false));
}
