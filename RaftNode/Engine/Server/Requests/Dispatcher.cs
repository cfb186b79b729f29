using RaftNode.Commands;
using RaftNode.Server.Acl;
using RaftNode.Server.Blocking;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Server.Data;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>
/// Takes each request through the server. <see cref="Execute(Session, in RespRequest, RespWriter)"/> has the same numbers:
/// <code>
/// 1 find the command, check the user's rights -> 2 the group decides, and it or a guard may refuse -> 3 a guard may delay
///   -> 4 the group delays or forwards, as decided -> 5 queue it? -> 6 execute it -> 7 serve the clients that waited for it
/// </code>
/// </summary>
internal sealed class Dispatcher(
    ServerCore server, CommandTable commands, Permissions permissions, Guards guards, IGroupGate? group, IStorage storage,
    CommandObserver observer)
{
    /// <summary>The error when <see cref="ServerSettings.DebugAccess"/> does not include the client.</summary>
    private const string DebugNotAllowed =
        "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can run it from a local connection, "
        + "otherwise you need to set this option in the configuration file, and then restart the server.";

    private readonly CommandTable _table = commands;
    private readonly CommandContext _context = server.Context;
    private readonly BlockedClients _blocked = server.Blocked;
    private readonly CommandMeter _meter = server.Meter;
    private readonly KeyTracking _tracking = server.Tracking;
    private readonly ServerSettings _settings = server.Settings;
    private readonly HttpGuard _http = new(server.Outputs, server.State, server.Log);

    /// <summary>Null on a single server, which then pays only for null checks.</summary>
    private readonly IGroupGate? _group = group;
    private Decision _decision;

    /// <summary>The route that the group has chosen for the command that the guards are judging.</summary>
    public Route Route => _decision.Route;

    /// <summary>Answers one request.</summary>
    public void Execute(Session session, in RespRequest request, RespWriter reply)
    {
        // 1 and 2
        if (server.IsOver || Admit(session, request, reply) is not { } command)
        {
            return;
        }

        // A guard may have evicted keys. Their invalidations precede the reply.
        _tracking.Deliver();

        // 3
        if (guards.AreOn && guards.TryHold(session, command, request))
        {
            session.Reader.Unread();
            return;
        }

        // 4
        if (_group is not null)
        {
            switch (_group.Carry(_decision, session, command, request, reply))
            {
                case GateOutcome.Handled:
                    observer.Executed?.Invoke(session, request, []);
                    return;
                case GateOutcome.Held:
                    session.Reader.Unread();
                    return;
            }
        }

        // 5
        if (Transaction.Queues(session, command))
        {
            session.Transaction!.Queue(request, command.Flags);
            reply.WriteSimpleString("QUEUED"u8);
            return;
        }

        // 6
        Call(command, request, session, reply, mayBlock: true);
        _context.Propagation.Complete();

        // 7
        ServeReady();
    }

    /// <summary>Executes the commands of clients that have waited for a key and can be answered now.</summary>
    public void ServeReady()
    {
        if (_blocked.HasReady)
        {
            ServeBlocked();
        }
    }

    /// <summary>Executes a request of a log. Guards are skipped, since it was accepted when it was logged.</summary>
    /// <returns>Why it cannot be executed at all, or null.</returns>
    public string? Replay(Session session, in RespRequest request, RespWriter reply)
    {
        if (_table.Whole.Find(request) is not { } command)
        {
            return Errors.UnknownCommand(request, _table);
        }

        if (!command.Accepts(request.Count))
        {
            return Errors.WrongArity(command.Name);
        }

        if (Transaction.Queues(session, command))
        {
            session.Transaction!.Queue(request, command.Flags);
            return null;
        }

        Call(command, request, session, reply, mayBlock: false);
        _context.Propagation.Complete();
        return null;
    }

    /// <summary>Executes the queued commands of a transaction.</summary>
    public void Execute(Session session, Transaction transaction, RespWriter reply)
    {
        if (transaction.HasFailed)
        {
            _context.Fail(Transaction.Failed);
            return;
        }

        var (exec, own) = (_context.Command, _context.Request);

        reply.WriteArrayHeader(transaction.Requests.Count);
        foreach (var request in transaction.Requests)
        {
            // The user's rights may have changed since the command was queued.
            var command = _table.Whole.Find(request)!;
            if (permissions.Enforce(session, command, request, "multi") is { } denial)
            {
                Answer(reply, Errors.BytesOf(denial.ErrorAtExec));
            }
            else
            {
                Call(command, request, session, reply, mayBlock: false);
            }
        }

        // Errors of the queued commands are not failures of EXEC.
        _context.Begin(exec, own, session, reply);
    }

    /// <summary>Executes a request within another one that is being executed, unless it is refused.</summary>
    /// <returns>Whether it was executed and is one that changes data or publishes, even if it found nothing to change.</returns>
    public bool ExecuteWithin(Session session, in RespRequest request, RespWriter reply)
    {
        var (outer, own, ownReply) = (_context.Command, _context.Request, _context.Reply);
        var mayHaveChanged = false;
        if (Admit(session, request, reply) is { } command)
        {
            if ((command.Flags & (CommandFlags.NoMulti | CommandFlags.NoQueue)) != CommandFlags.None)
            {
                Answer(reply, Errors.BytesOf($"ERR '{command.Name}' cannot be executed within '{outer.Name}'"));
            }
            else
            {
                Call(command, request, session, reply, mayBlock: false);

                // The error of ACL SETUSER may quote a mistyped password, which must not be recorded.
                mayHaveChanged = CommandUse.MayChangeData(command.Flags) && !(_context.HasFailed && command.Flags.Has(CommandFlags.Admin));
            }
        }

        // An error of the inner command is not a failure of the outer one.
        _context.Begin(outer, own, session, ownReply);
        return mayHaveChanged;
    }

    private void Call(Command command, in RespRequest request, Session session, RespWriter reply, bool mayBlock)
    {
        session.TellsOfData |= (command.Flags & CommandUse.OfData) != CommandFlags.None;
        _context.Begin(command, request, session, reply, mayBlock);
        Run();
        command.Statistics.Calls++;
        if (_tracking.IsOn)
        {
            _tracking.NoteExecuted(session, command, request, _context.IsInScript);
        }

        if (observer.Executed is { } executed && (command.Flags & (CommandFlags.Admin | CommandFlags.SkipMonitor)) == CommandFlags.None)
        {
            executed(session, request, _context.Hidden);
        }
    }

    /// <summary>Serves the blocked clients whose keys are ready. That may make further keys ready.</summary>
    private void ServeBlocked()
    {
        while (_blocked.Next() is var (client, key))
        {
            var session = client.Session;
            session.TellsOfData = true;
            _context.Begin(client.Request.Command, client.Request.Request, session, server.Outputs.ReplyTo(session), readyKey: key.Name);
            Run();
            _context.Propagation.Complete();
            if (!_context.HasBlocked)
            {
                _blocked.Release(session);
            }
        }
    }

    /// <summary>Returns the command of a request, or answers its error and returns null.</summary>
    private Command? Admit(Session session, in RespRequest request, RespWriter reply)
    {
        var command = _table.Find(request);
        session.LastCommand = command?.Name ?? Session.NoCommand;
        if (command is null && _http.TryClose(session, request))
        {
            return null;
        }

        command = command?.For(request, isQueued: session.Transaction is not null);
        var problem = command is null
            ? Errors.UnknownCommand(request, _table)
            : ProblemOf(session, command, request) ?? Judge(session, command, request);
        if (problem is null)
        {
            return command;
        }

        if (_group is not null && _group.OwesReplies(session))
        {
            _group.AwaitReplies(session);
            session.Reader.Unread();
            return null;
        }

        if (command is not null)
        {
            command.Statistics.Rejected++;
        }

        Refuse(session, command, request, reply, problem);
        return null;
    }

    /// <summary>Returns the error of a request that its connection may not make, or null.</summary>
    private string? ProblemOf(Session session, Command command, in RespRequest request)
    {
        if (!command.Accepts(request.Count))
        {
            return Errors.WrongArity(command.Name);
        }

        if (command.Flags.Has(CommandFlags.Protected) && !_settings.DebugAccess.Includes(session.Socket))
        {
            return DebugNotAllowed;
        }

        if (session.Transaction is not null && command.Flags.Has(CommandFlags.NoMulti))
        {
            return Errors.NotInTransaction;
        }

        return session.MayDoAll ? null : ProblemOfUser(session, command, request);
    }

    private string? ProblemOfUser(Session session, Command command, in RespRequest request)
    {
        var isUnknown = server.Authentication.IsDue(session) && !command.Flags.Has(CommandFlags.NoAuthentication);
        var problem = isUnknown ? Errors.NotAuthenticated : permissions.Judge(session, command, request)?.Error;

        // A request that was sent ahead was accepted before the rights changed. If refused, the next one would be taken for it.
        if (problem is null || _group?.Decide(session, command, request).IsSentAhead == true)
        {
            return null;
        }

        // A request behind forwarded ones is judged again after their replies, and is logged then.
        return isUnknown || _group?.OwesReplies(session) == true ? problem : permissions.Enforce(session, command, request)?.Error;
    }

    /// <summary>Takes the decision of the group, then asks the guards. All refusals come before any wait.</summary>
    /// <returns>The first error, or null.</returns>
    private string? Judge(Session session, Command command, in RespRequest request)
    {
        if (_group is not null)
        {
            _decision = _group.Decide(session, command, request);
            if (_decision.Route == Route.Refused)
            {
                _group.NoteRefused(_decision, session);
                return _decision.Error;
            }

            if (_decision.IsSentAhead)
            {
                return null;
            }
        }

        if (guards.AreOn && guards.Judge(session, command, request) is { } problem)
        {
            return problem;
        }

        return TellsWriteProblem(session, command) ? storage.WriteProblem : null;
    }

    private static bool TellsWriteProblem(Session session, Command command) =>
        command.TellsWriteProblem || (session.Transaction is not null && Transaction.FlagsOf(session, command).Has(CommandFlags.Write));

    /// <summary>A transaction with a command that was refused does not run, and EXEC itself ends it when it is refused.</summary>
    private void Refuse(Session session, Command? command, in RespRequest request, RespWriter reply, string error)
    {
        if (command?.Name == Transaction.ExecName)
        {
            session.EndTransaction();
            error = $"EXECABORT Transaction discarded because of: {Errors.WithoutCode(error)}";
            observer.Executed?.Invoke(session, request, []);
        }
        else if (session.Transaction is { } transaction)
        {
            transaction.HasFailed = true;
        }

        Answer(reply, Errors.BytesOf(error));
    }

    private void Answer(RespWriter reply, ReadOnlySpan<byte> error)
    {
        _context.ErrorCounts.Add(error);
        reply.WriteError(error);
    }

    /// <summary>Runs the command that the context has begun.</summary>
    private void Run()
    {
        var command = _context.Command;
        var start = _meter.Now;
        _context.Run();
        _meter.End(command, _context, start);
        if (_context.HasFailed)
        {
            command.Statistics.Failed++;
        }
    }
}
