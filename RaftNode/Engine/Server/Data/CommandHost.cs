using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Blocking;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Data;

/// <summary>Forwards the key changes made by commands to the server's observers.</summary>
internal sealed class CommandHost(KeyspaceEvents news, BlockedClients blocked, Outputs outputs, StoreState state) : ICommandHost
{
    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> key, IClient changer)
    {
        news.Changed(keyspace, key, changer);
        blocked.KeyChanged(keyspace, key);
    }

    public void Notify(KeyEvents kind, ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key) =>
        news.Notify(kind, name, keyspace, key);

    public void DatabaseChanges(Keyspace keyspace, Keyspace? becomes)
    {
        news.Changed(keyspace, becomes);
        blocked.DatabaseBecomes(keyspace, becomes);
    }

    public void DataCleared(long changes) => news.Cleared?.Invoke(changes);

    public void Block(IClient client, Keyspace keyspace, BlockedRequest request) =>
        blocked.Block((Session)client, keyspace, request);

    public bool TryAnswerInPieces(IClient client, RespWriter reply, Entry entry) =>
        outputs.TryAnswerInPieces((Session)client, reply, entry, state.OpenStrings);

    public bool TryContinueReply(IClient client, RespWriter reply) => outputs.TryContinueReply((Session)client, reply);
}
