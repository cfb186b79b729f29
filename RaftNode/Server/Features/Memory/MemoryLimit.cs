using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Memory;

/// <summary>Evicts keys before a command runs, and refuses commands that take memory beyond <c>maxmemory</c>.</summary>
internal sealed class MemoryLimit(ServerContext server, KeyEviction eviction) : Guard
{
    public override void Prepare()
    {
        // No key goes in the middle of a script: the commands that it calls find memory as it was when the script began.
        if (!(eviction.IsOn && server.Propagation.IsOpen))
        {
            server.Memory.IsShort = !eviction.TryMakeRoom();
        }
    }

    public override string? ProblemOf(Session session, Command command, in RespRequest request) =>
        server.Memory is { IsShort: true, MayExceedLimit: false }
        && NeedsMemory(session, command) && server.Dispatcher.Route != Route.Leader
            ? Errors.OutOfMemory
            : null;

    /// <summary>Whether a command may take memory. Queueing does, so without memory a transaction can only end.</summary>
    private static bool NeedsMemory(Session session, Command command) =>
        Transaction.FlagsOf(session, command).Has(CommandFlags.DenyOutOfMemory)
        || (session.Transaction is not null && !Transaction.IsEndedBy(command));
}
