using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>
/// Runs commands against the database that a log is being replayed into. A failed command throws <see cref="FormatException"/>.
/// </summary>
internal sealed class ReplayContext(Propagation propagation, Dispatcher dispatcher, Session session)
{
    /// <summary>
    /// Applies a request by using a handler from <see cref="CompatibilityCommands"/>. The resulting commands are propagated as one
    /// transaction.
    /// </summary>
    public bool TryApply(in RespRequest request, Action<ReplayArguments, ReplayContext> method)
    {
        var wasBatching = propagation.IsBatching;
        propagation.IsBatching = true;
        try
        {
            method(new ReplayArguments(request), this);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
        finally
        {
            propagation.IsBatching = wasBatching;
            propagation.Complete();
        }
    }

    /// <summary>Executes a supported command and returns its reply.</summary>
    public RespValue Run(string command, params byte[][] arguments)
    {
        var writer = new RespWriter(RespVersion.Resp2);
        writer.WriteArrayHeader(1 + arguments.Length);
        writer.WriteBulkString(command);
        Array.ForEach(arguments, argument => writer.WriteBulkString(argument));
        new RespLogReader().TryRead(writer.Written.ToArray(), 0, writer.WrittenCount, out var request, out _);

        writer.Clear();
        var error = dispatcher.Replay(session, request, writer);
        var written = writer.Written.Span;
        return error is null && new RespReader().TryRead(ref written, out var reply) && !reply.IsError
            ? reply
            : throw new FormatException($"The {command} command failed.");
    }
}
