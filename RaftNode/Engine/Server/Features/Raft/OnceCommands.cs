using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Raft.Host.Retries;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft;

/// <summary>Implements RAFT.ONCE, which deduplicates requests by sequence number so that a retried request is applied only once.</summary>
internal sealed class OnceCommands(RetryTable retries, LogVersion version, ServerContext server)
{
    /// <summary>
    /// The index of the wrapped command's name. It follows four arguments: RAFT.ONCE, the session, the sequence number and the acknowledged
    /// sequence number.
    /// </summary>
    public const int InnerCommandIndex = 4;

    private const CommandFlags Flags = CommandFlags.Write | CommandFlags.NoScript | CommandFlags.NoMulti;

    private static ReadOnlySpan<byte> ReplyTooLargeError =>
        "-ERR the request was executed before, and its answer was too long to be kept\r\n"u8;

    public IEnumerable<Command> Definitions =>
    [
        RaftCommand.Define("raft.done", -6, Flags, Done) with
        {
            Summary = "An internal command that records the reply to a RAFT.ONCE request in the log",
            Arguments = "session:integer sequence:integer acknowledged:integer time:integer reply:string [user:string]",
        },
        RaftCommand.Define("raft.once", -5, Flags | CommandFlags.AnyUser, Once) with
        {
            Keys = new(KeyRange.Unknown("The keys depend on the command that is executed", KeyUse.ReadWrite)) { Finder = FindKeys },
            Summary = "Execute a command at most once, returning the cached reply if the session repeats a sequence number",
            Complexity = "Depends on the command that is executed", InnerCommandIndex = InnerCommandIndex,
            Arguments = "session:integer sequence:integer acknowledged:integer command:string [argument...]",
        },
    ];

    private bool FindKeys(in RespRequest request, List<KeyPosition> found)
    {
        var inner = request.From(InnerCommandIndex);
        if (server.Services.Commands.Find(inner) is not { InnerCommandIndex: 0 } command || !command.Accepts(inner.Count))
        {
            return false;
        }

        var start = found.Count;
        var isFound = command.Keys.TryFind(inner, found);
        for (var i = start; i < found.Count; i++)
        {
            found[i] = found[i] with { Position = found[i].Position + InnerCommandIndex };
        }

        return isFound;
    }

    private void Once(CommandContext context)
    {
        if (!TryRead(context, out var session, out var sequence, out var acknowledged))
        {
            return;
        }

        var user = ((Session)context.Client).User.Name;
        switch (retries.Find(user, session, sequence, acknowledged, context.Now, out var known))
        {
            case RetryOutcome.Executed:
                context.Reply.WriteRaw(known);
                break;
            case RetryOutcome.Acknowledged:
                context.Fail($"ERR sequence {sequence} of this session was already acknowledged");
                break;
            case RetryOutcome.Evicted:
                context.Fail("TIMEOUT session evicted: the request was not run again, and an earlier attempt may have been applied"u8);
                break;
            case RetryOutcome.TooManySessions:
                context.Fail("ERR this user has opened too many RAFT.ONCE sessions in ten minutes: reuse connections"u8);
                break;
            case RetryOutcome.TooManyBytes:
                context.Fail(
                    $"ERR {RetryLimits.MaxSessionBytes >> 20} MB of replies are not acknowledged: acknowledge received replies first");
                break;
            default:
                Execute(context, user, session, sequence, acknowledged);
                break;
        }
    }

    private void Execute(CommandContext context, string user, ulong session, long sequence, long acknowledged)
    {
        var start = context.Reply.WrittenCount;
        if (!server.Services.Dispatcher.ExecuteNested((Session)context.Client, context.Request.From(InnerCommandIndex), context.Reply))
        {
            return;
        }

        if (context.State.IsReadOnly && context.Reply.Written.Span[start..].StartsWith("-READONLY "u8))
        {
            // The script's first write was rejected, so don't cache the reply. The client retries with the same sequence number once the
            // group accepts writes.
            return;
        }

        var reply = GetReplyToCache(context.Reply.Written.Span[start..]);
        version.Record();
        retries.Record(user, session, sequence, acknowledged, context.Now, reply);
        var effect = context.Propagation.Add(7);
        effect.WriteBulkString("RAFT.DONE"u8);
        effect.WriteBulkInteger((long)session);
        effect.WriteBulkInteger(sequence);
        effect.WriteBulkInteger(acknowledged);
        effect.WriteBulkInteger(context.Now);
        effect.WriteBulkString(reply);
        effect.WriteBulkString(AclText.Encode(user));
    }

    /// <summary>
    /// Returns the reply to cache for retries. A reply that exceeds the size limit for cached replies is replaced with an error.
    /// </summary>
    private static byte[] GetReplyToCache(ReadOnlySpan<byte> reply) =>
        reply.Length <= RetryLimits.MaxBytes ? reply.ToArray() : ReplyTooLargeError.ToArray();

    private void Done(CommandContext context)
    {
        if (!((Session)context.Client).IsReplay)
        {
            context.Fail("ERR RAFT.DONE is an internal command"u8);
        }
        else if (TryRead(context, out var session, out var sequence, out var acknowledged)
            && context.TryReadAtLeast(4, 0, "ERR invalid time"u8, out var time))
        {
            var user = context.Count > 6 ? AclText.Decode(context[6]) : RetryTable.AnyUser;
            retries.Record(user, session, sequence, acknowledged, time, context[5].ToArray());
        }
    }

    private static bool TryRead(CommandContext context, out ulong session, out long sequence, out long acknowledged)
    {
        session = 0;
        sequence = acknowledged = 0;
        if (!context.TryReadAtLeast(1, 1, "ERR invalid session"u8, out var id)
            || !context.TryReadAtLeast(2, 1, "ERR invalid sequence"u8, out sequence)
            || !context.TryReadAtLeast(3, 0, "ERR invalid acknowledged sequence"u8, out acknowledged))
        {
            return false;
        }

        if (acknowledged >= sequence)
        {
            context.Fail("ERR sequence must be greater than the acknowledged sequence"u8);
            return false;
        }

        session = (ulong)id;
        return true;
    }
}
