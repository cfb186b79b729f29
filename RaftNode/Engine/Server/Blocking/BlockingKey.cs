using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Blocking;

/// <summary>Represents a key that clients are blocked on.</summary>
internal sealed class BlockingKey(Keyspace keyspace, byte[] name)
{
    /// <summary>Gets the database that contains the key.</summary>
    public Keyspace Keyspace { get; } = keyspace;

    public byte[] Name { get; } = name;

    /// <summary>
    /// Gets the queues of blocked clients, indexed by the data type and consumer group that the clients wait for. Empty queues are removed.
    /// </summary>
    public Dictionary<(DataType Type, string? ConsumerGroup), WaitQueue> Queues { get; } = [];

    /// <summary>Gets or sets a value indicating whether the key's blocked clients should be checked after the current command.</summary>
    public bool IsReady { get; set; }

    /// <summary>
    /// Gets a value indicating whether any client is blocked on the key in XREADGROUP. Such clients get an error if the key is deleted.
    /// </summary>
    public bool HasConsumers => Queues.Any(static queue => queue.Key.ConsumerGroup is not null);

    /// <summary>Gets the sequence number of the client that has been blocked the longest.</summary>
    public long FirstSequence => Queues.Values.Min(static queue => queue.Clients.First!.Value.Sequence);

    /// <summary>
    /// Gets the type of the key's current value, or null if the key doesn't exist or its type doesn't support blocking commands.
    /// </summary>
    public DataType? ReadyType => GetReadyType(Keyspace.Peek(Name));

    public static DataType? GetReadyType(Entry entry) =>
        !entry.IsNone && TypeTable.Get(entry).SupportsBlocking ? entry.Type : null;
}
