using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RaftNode.Store.Values;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Persistence.AppendOnly.Newer;

/// <summary>The database that a log is loaded into. A wrong type and a failed command are a <see cref="FormatException"/>.</summary>
internal sealed class ReplayedData(ServerContext server, Session session, HashSet<string> adaptations)
{
    public Keyspace Database => server.Databases[session.Database];

    /// <summary>Notes an <see cref="RaftNode.Persistence.Rdb.Adaptation"/> for the log of the server.</summary>
    public void Note(string adaptation) => adaptations.Add(adaptation);

    public HashValue? Hash(byte[] key) =>
        Find(key, DataType.Hash) is { IsNone: false } entry ? new HashValue(entry, server.State.Objects) : null;

    public StreamValue? Stream(byte[] key) =>
        Find(key, DataType.Stream) is { IsNone: false } entry ? (StreamValue)server.State.Objects[entry.ObjectNumber] : null;

    /// <summary>Executes a command of this server.</summary>
    public RespValue Run(string command, params byte[][] arguments)
    {
        var writer = new RespWriter(RespVersion.Resp2);
        writer.WriteArrayHeader(1 + arguments.Length);
        writer.WriteBulkString(command);
        Array.ForEach(arguments, argument => writer.WriteBulkString(argument));
        new RespLogReader().TryRead(writer.Written.ToArray(), 0, writer.WrittenCount, out var request, out _);

        writer.Clear();
        var refusal = server.Dispatcher.Replay(session, request, writer);
        var written = writer.Written.Span;
        return refusal is null && new RespReader().TryRead(ref written, out var reply) && !reply.IsError
            ? reply
            : throw new FormatException($"{command} has failed");
    }

    private Entry Find(byte[] key, DataType type) =>
        Database.Find(key) is var entry && (entry.IsNone || entry.Type == type) ? entry : throw new FormatException($"Not a {type}");
}
