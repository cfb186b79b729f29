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

/// <summary>Runs each request through the server's request pipeline.</summary>
/// <remarks>
/// The steps are numbered as in <see cref="Execute(Session, in RespRequest, RespWriter)"/>:
/// <code>
/// 1. Look up the command and check the user's permissions.
/// 2. Get the Raft routing decision. Raft or a guard can reject the command.
/// 3. Let the guards delay the command.
/// 4. Delay or forward the command according to the routing decision.
/// 5. Queue the command if a transaction is open.
/// 6. Execute the command.
/// 7. Serve the blocked clients whose keys are now ready.
/// </code>
/// </remarks>
internal sealed class Dispatcher(
    ServerCore server, CommandTable commands, Permissions permissions, Guards guards, IRaftGate? raft, IStorage storage,
    CommandObserver observer)
{
    /// <summary>The error for a client that <see cref="ServerSettings.DebugAccess"/> doesn't allow to run DEBUG.</summary>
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

    /// <summary>The Raft gate, or null on a standalone server, where the only overhead is a null check.</summary>
    private readonly IRaftGate? _raft = raft;
    private RoutingDecision _decision;

    /// <summary>Gets the Raft route of the command that the guards are currently checking.</summary>
    public Route Route => _decision.Route;

    /// <summary>Processes one client request and writes its reply.</summary>
    public void Execute(Session session, in RespRequest request, RespWriter reply)
    {
        // Steps 1 and 2: look up the command and check whether it is allowed.
        if (server.IsStopped || Admit(session, request, reply) is not { } command)
        {
            return;
        }

        // A guard might have evicted keys. Send their invalidation messages before the reply.
        _tracking.Deliver();

        // Step 3: let the guards delay the command.
        if (guards.AnyEnabled && guards.TryHold(session, command, request))
        {
            session.Reader.Unread();
            return;
        }

        // Step 4: delay or forward the command according to the Raft routing decision.
        if (_raft is not null)
        {
            switch (_raft.Apply(_decision, session, command, request, reply))
            {
                case GateResult.Handled:
                    observer.Executed?.Invoke(session, request, []);
                    return;
                case GateResult.Held:
                    session.Reader.Unread();
                    return;
            }
        }

        // Step 5: queue the command if a transaction is open.
        if (Transaction.ShouldQueue(session, command))
        {
            session.Transaction!.Queue(request, command.Flags);
            reply.WriteSimpleString("QUEUED"u8);
            return;
        }

        // Step 6: execute the command.
        Call(command, request, session, reply, mayBlock: true);
        _context.Propagation.Complete();

        // Step 7: serve the blocked clients whose keys are now ready.
        ServeReady();
    }

    /// <summary>Executes the commands of blocked clients whose keys are ready.</summary>
    public void ServeReady()
    {
        if (_blocked.HasReady)
        {
            ServeBlocked();
        }
    }

    /// <summary>Executes a request from a log. Guards are skipped, because the request was already accepted when it was logged.</summary>
    /// <returns>An error if the command is unknown or has the wrong number of arguments; otherwise, null.</returns>
    public string? Replay(Session session, in RespRequest request, RespWriter reply)
    {
        if (_table.Full.Find(request) is not { } command)
        {
            return Errors.UnknownCommand(request, _table);
        }

        if (!command.Accepts(request.Count))
        {
            return Errors.WrongArity(command.Name);
        }

        if (Transaction.ShouldQueue(session, command))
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

        var (exec, outerRequest) = (_context.Command, _context.Request);

        reply.WriteArrayHeader(transaction.Requests.Count);
        foreach (var request in transaction.Requests)
        {
            // The user's permissions might have changed since the command was queued.
            var command = _table.Full.Find(request)!;
            if (permissions.Enforce(session, command, request, "multi") is { } denial)
            {
                WriteError(reply, Errors.GetBytes(denial.ErrorAtExec));
            }
            else
            {
                Call(command, request, session, reply, mayBlock: false);
            }
        }

        // Restore the EXEC context, so that errors from the queued commands don't count as failures of EXEC.
        _context.Begin(exec, outerRequest, session, reply);
    }

    /// <summary>Checks and executes a request that is nested in the currently executing command.</summary>
    /// <returns>
    /// <see langword="true"/> if a write or publish command was executed, even if it changed nothing. A failed administrative command
    /// doesn't count.
    /// </returns>
    public bool ExecuteNested(Session session, in RespRequest request, RespWriter reply)
    {
        var (outer, outerRequest, outerReply) = (_context.Command, _context.Request, _context.Reply);
        var mayHaveChanged = false;
        if (Admit(session, request, reply) is { } command)
        {
            if ((command.Flags & (CommandFlags.NoMulti | CommandFlags.NoQueue)) != CommandFlags.None)
            {
                WriteError(reply, Errors.GetBytes($"ERR '{command.Name}' cannot be executed within '{outer.Name}'"));
            }
            else
            {
                Call(command, request, session, reply, mayBlock: false);

                // An ACL SETUSER error can contain a mistyped password, so the reply must not be recorded.
                mayHaveChanged = CommandUse.MayChangeData(command.Flags) && !(_context.HasFailed && command.Flags.Has(CommandFlags.Admin));
            }
        }

        // Restore the outer command's context, so that an error from the inner command doesn't count as its failure.
        _context.Begin(outer, outerRequest, session, outerReply);
        return mayHaveChanged;
    }

    private void Call(Command command, in RespRequest request, Session session, RespWriter reply, bool mayBlock)
    {
        session.RevealsData |= (command.Flags & CommandUse.DataFlags) != CommandFlags.None;
        _context.Begin(command, request, session, reply, mayBlock);
        Run();
        command.Statistics.Calls++;
        if (_tracking.IsEnabled)
        {
            _tracking.TrackExecuted(session, command, request, _context.IsInScript);
        }

        if (observer.Executed is { } executed && (command.Flags & (CommandFlags.Admin | CommandFlags.SkipMonitor)) == CommandFlags.None)
        {
            executed(session, request, _context.RedactedArguments);
        }
    }

    /// <summary>Serves the blocked clients whose keys are ready. Their commands can make more keys ready.</summary>
    private void ServeBlocked()
    {
        while (_blocked.Next() is var (client, key))
        {
            var session = client.Session;
            session.RevealsData = true;
            _context.Begin(client.Request.Command, client.Request.Request, session, server.Outputs.ReplyTo(session), readyKey: key.Name);
            Run();
            _context.Propagation.Complete();
            if (!_context.HasBlocked)
            {
                _blocked.Release(session);
            }
        }
    }

    /// <summary>Looks up and checks the command of a request. Returns null if the request is rejected or must wait.</summary>
    private Command? Admit(Session session, in RespRequest request, RespWriter reply)
    {
        var command = _table.Find(request);
        session.LastCommand = command?.Name ?? Session.NoCommand;
        if (command is null && _http.TryClose(session, request))
        {
            return null;
        }

        command = command?.ForRequest(request, isQueued: session.Transaction is not null);
        var error = command is null
            ? Errors.UnknownCommand(request, _table)
            : Validate(session, command, request) ?? CheckGuards(session, command, request);
        if (error is null)
        {
            return command;
        }

        if (_raft is not null && _raft.HasPendingReplies(session))
        {
            _raft.AwaitReplies(session);
            session.Reader.Unread();
            return null;
        }

        if (command is not null)
        {
            command.Statistics.Rejected++;
        }

        Reject(session, command, request, reply, error);
        return null;
    }

    /// <summary>Returns an error if the request isn't valid for this connection, or null if it is allowed.</summary>
    private string? Validate(Session session, Command command, in RespRequest request)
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

        return session.IsUnrestricted ? null : Authorize(session, command, request);
    }

    private string? Authorize(Session session, Command command, in RespRequest request)
    {
        var needsAuthentication = server.Authentication.IsRequired(session) && !command.Flags.Has(CommandFlags.NoAuthentication);
        var error = needsAuthentication ? Errors.NotAuthenticated : permissions.Check(session, command, request)?.Error;

        // A request that is already replicated was accepted before the permissions changed. If it were rejected now, the next request would
        // be mistaken for it.
        if (error is null || _raft?.Decide(session, command, request).IsSentAhead == true)
        {
            return null;
        }

        // Don't log the denial while forwarded requests are outstanding. This request is checked again after their replies arrive.
        return needsAuthentication || _raft?.HasPendingReplies(session) == true
            ? error
            : permissions.Enforce(session, command, request)?.Error;
    }

    /// <summary>
    /// Gets the Raft routing decision and then runs the guards' checks. These checks run before the command can be delayed.
    /// </summary>
    /// <returns>The first error, or null if the command is allowed.</returns>
    private string? CheckGuards(Session session, Command command, in RespRequest request)
    {
        if (_raft is not null)
        {
            _decision = _raft.Decide(session, command, request);
            if (_decision.Route == Route.Rejected)
            {
                _raft.RecordRejection(_decision, session);
                return _decision.Error;
            }

            if (_decision.IsSentAhead)
            {
                return null;
            }
        }

        if (guards.AnyEnabled && guards.Check(session, command, request) is { } error)
        {
            return error;
        }

        return FailsOnWriteError(session, command) ? storage.WriteError : null;
    }

    private static bool FailsOnWriteError(Session session, Command command) =>
        command.FailsOnWriteError || (session.Transaction is not null && Transaction.GetFlags(session, command).Has(CommandFlags.Write));

    /// <summary>
    /// Replies with an error and marks any open transaction as failed. If the rejected command is EXEC, the transaction is discarded.
    /// </summary>
    private void Reject(Session session, Command? command, in RespRequest request, RespWriter reply, string error)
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

        WriteError(reply, Errors.GetBytes(error));
    }

    private void WriteError(RespWriter reply, ReadOnlySpan<byte> error)
    {
        _context.ErrorCounts.Add(error);
        reply.WriteError(error);
    }

    /// <summary>Executes the command in the current context and records its statistics.</summary>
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
