using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Blocking;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Data;

/// <summary>Forwards the key changes made by commands to the server's observers.</summary>
internal sealed class CommandHost(KeyspaceEvents events, BlockedClients blocked, OutputBuffers outputs, StoreState state) : ICommandHost
{
    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> key, IClient changer)
    {
        events.Changed(keyspace, key, changer);
        blocked.KeyChanged(keyspace, key);
    }

    public void Notify(KeyEvents kind, ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key) =>
        events.Notify(kind, name, keyspace, key);

    public void DatabaseReplacing(Keyspace keyspace, Keyspace? replacement)
    {
        events.Changed(keyspace, replacement);
        blocked.DatabaseReplacing(keyspace, replacement);
    }

    public void DataCleared(long changes) => events.Cleared?.Invoke(changes);

    public void Block(IClient client, Keyspace keyspace, BlockedRequest request) =>
        blocked.Block((Session)client, keyspace, request);

    public bool TryStreamReply(IClient client, RespWriter reply, Entry entry) =>
        outputs.TryStreamReply((Session)client, reply, entry, state.OpenStrings);

    public bool TryContinueReply(IClient client, RespWriter reply) => outputs.TryContinueReply((Session)client, reply);
}
