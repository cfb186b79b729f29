using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Data;

/// <summary>Passes the changes that commands make to keys on to the observers.</summary>
internal sealed class CommandHost(ServerContext server) : ICommandHost
{
    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        server.News.Changed(keyspace, key);
        server.Blocked.KeyChanged(keyspace, key);
    }

    public void Notify(KeyEvents kind, ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key) =>
        server.News.Notify(kind, name, keyspace, key);

    public void DatabaseChanges(Keyspace keyspace, Keyspace? becomes)
    {
        server.News.Changed(keyspace, becomes);
        server.Blocked.DatabaseBecomes(keyspace, becomes);
    }

    public void DataCleared(long changes) => server.Storage.DataCleared(changes);

    public void Block(IClient client, Keyspace keyspace, BlockedRequest request) =>
        server.Blocked.Block((Session)client, keyspace, request);

    public bool TryAnswerInPieces(IClient client, RespWriter reply, Entry entry) =>
        server.Outputs.TryAnswerInPieces((Session)client, reply, entry, server.State.OpenStrings);

    public bool TryContinueReply(IClient client, RespWriter reply) => server.Outputs.TryContinueReply((Session)client, reply);
}
