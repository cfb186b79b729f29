using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>
/// Runs commands against the database that a log is being replayed into. A failed command throws <see cref="FormatException"/>.
/// </summary>
internal sealed class ReplayedData(Propagation propagation, Dispatcher dispatcher, Session session)
{
    /// <summary>
    /// Applies a request by using a handler from <see cref="NewerCommands"/>. The resulting commands are propagated as one transaction.
    /// </summary>
    public bool TryApply(in RespRequest request, Action<RequestWords, ReplayedData> method)
    {
        var wasGathering = propagation.IsGathering;
        propagation.IsGathering = true;
        try
        {
            method(new RequestWords(request), this);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
        finally
        {
            propagation.IsGathering = wasGathering;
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
        var refusal = dispatcher.Replay(session, request, writer);
        var written = writer.Written.Span;
        return refusal is null && new RespReader().TryRead(ref written, out var reply) && !reply.IsError
            ? reply
            : throw new FormatException($"The {command} command failed.");
    }
}
