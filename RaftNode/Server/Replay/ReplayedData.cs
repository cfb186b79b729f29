using RaftNode.Server.Core;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>The database that a log is loaded into. A wrong type and a failed command are a <see cref="FormatException"/>.</summary>
internal sealed class ReplayedData(ServerCore server, Dispatcher dispatcher, Session session, Action<string> adapted)
{
    /// <summary>The keys whose values were handed out. They change without a command that would tell their observers.</summary>
    private readonly List<byte[]> _changed = [];

    public Keyspace Database => server.Databases[session.Database];

    /// <summary>Notes an <see cref="RaftNode.Persistence.Rdb.Adaptation"/> for the log of the server.</summary>
    public void Note(string adaptation) => adapted(adaptation);

    public StreamValue? Stream(byte[] key) =>
        Find(key, DataType.Stream) is { IsNone: false } entry ? (StreamValue)server.State.Objects[entry.ObjectNumber] : null;

    /// <summary>Applies a request by a method of <see cref="NewerCommands"/>. This server's own logs get the request as it is.</summary>
    public bool TryApply(in RespRequest request, Action<RequestWords, ReplayedData> method)
    {
        server.Propagation.IsMuted = true;
        try
        {
            method(new RequestWords(request), this);
        }
        catch (FormatException)
        {
            return false;
        }
        finally
        {
            server.Propagation.IsMuted = false;
        }

        _changed.ForEach(key => server.News.Changed(Database, key, session));
        server.State.Changes += _changed.Count;
        server.Propagation.Begin(session.Database);
        server.Propagation.End(request);
        server.Propagation.Complete();
        return true;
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

    private Entry Find(byte[] key, DataType type)
    {
        _changed.Add(key);
        var entry = Database.Find(key);
        return entry.IsNone || entry.Type == type ? entry : throw new FormatException($"Not a {type}");
    }
}
