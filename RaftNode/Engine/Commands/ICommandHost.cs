using RaftNode.Commands.Blocking;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>The server callbacks that command handlers use to report key changes, block clients, and send large replies.</summary>
internal interface ICommandHost
{
    /// <summary>Called when a key is modified or deleted. Transactions that watch the key are aborted.</summary>
    void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> key, IClient changer);

    /// <summary>Publishes a keyspace notification for a key.</summary>
    void Notify(KeyEvents kind, ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key);

    /// <summary>Called before a database is flushed or swapped with another database.</summary>
    void DatabaseReplacing(Keyspace keyspace, Keyspace? replacement);

    /// <summary>Called after a command flushes all databases.</summary>
    /// <param name="changes">The number of changes that the command made.</param>
    void DataCleared(long changes);

    /// <summary>Blocks the client until one of the request's keys is ready or the timeout expires.</summary>
    void Block(IClient client, Keyspace keyspace, BlockedRequest request);

    /// <summary>
    /// Tries to stream a large string value to the client in chunks. Returns false if the command must write the reply itself.
    /// </summary>
    bool TryStreamReply(IClient client, RespWriter reply, Entry entry);

    /// <summary>
    /// Disconnects the client if it has exceeded its output buffer limit. Returns true if the client will still receive the reply.
    /// </summary>
    bool TryContinueReply(IClient client, RespWriter reply);
}
