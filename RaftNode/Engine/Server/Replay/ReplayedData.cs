using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>The database that a log is loaded into. A failed command is a <see cref="FormatException"/>.</summary>
internal sealed class ReplayedData(Propagation propagation, Dispatcher dispatcher, Session session)
{
    /// <summary>Applies a request by a method of <see cref="NewerCommands"/>. Its commands are propagated as one transaction.</summary>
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

    /// <summary>Executes a command of this server.</summary>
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
            : throw new FormatException($"{command} has failed");
    }
}
