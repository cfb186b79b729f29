using RaftNode.Commands.Blocking;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>The host of the commands: the server's reactions to what they do to keys.</summary>
internal interface ICommandHost
{
    /// <summary>A key was changed or removed: transactions that watch it are not to run.</summary>
    void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> key, IClient changer);

    /// <summary>Reports an event of a key to the subscribers of keyspace notifications.</summary>
    void Notify(KeyEvents kind, ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key);

    /// <summary>Everything in a database is about to go, or to become what another one has.</summary>
    void DatabaseChanges(Keyspace keyspace, Keyspace? becomes);

    /// <summary>All databases were emptied on purpose.</summary>
    /// <param name="changes">For how many changes the command counts.</param>
    void DataCleared(long changes);

    /// <summary>A client gets no reply now, and waits until a key of its request may serve it, or the time is over.</summary>
    void Block(IClient client, Keyspace keyspace, BlockedRequest request);

    /// <summary>Answers a long string piece by piece, and says whether it does: else the command writes the reply.</summary>
    bool TryAnswerInPieces(IClient client, RespWriter reply, Entry entry);

    /// <summary>Closes a client whose output exceeds its limit. Returns whether the client still gets the reply.</summary>
    bool TryContinueReply(IClient client, RespWriter reply);
}
