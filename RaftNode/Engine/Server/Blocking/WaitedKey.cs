using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Blocking;

/// <summary>A key that clients wait for.</summary>
internal sealed class WaitedKey(Keyspace keyspace, byte[] name)
{
    /// <summary>The database that the key is in.</summary>
    public Keyspace Keyspace { get; } = keyspace;

    public byte[] Name { get; } = name;

    /// <summary>The lines of clients, by the type and the consumer group that they wait for. No line is empty.</summary>
    public Dictionary<(DataType Type, string? ConsumerGroup), WaitingLine> Lines { get; } = [];

    /// <summary>Whether it is to be looked at after the command that runs.</summary>
    public bool IsReady { get; set; }

    /// <summary>Whether consumers of a group wait. They get an error when the key is gone.</summary>
    public bool HasConsumers => Lines.Any(static line => line.Key.ConsumerGroup is not null);

    /// <summary>The number of the client that has waited longest.</summary>
    public long FirstNumber => Lines.Values.Min(static line => line.Clients.First!.Value.Number);

    /// <summary>The type of the value that the key holds now; null when there is none that clients can wait for.</summary>
    public DataType? ReadyType => ReadyTypeOf(Keyspace.Peek(Name));

    public static DataType? ReadyTypeOf(Entry entry) =>
        !entry.IsNone && TypeTable.Of(entry).CanBeWaitedFor ? entry.Type : null;
}
