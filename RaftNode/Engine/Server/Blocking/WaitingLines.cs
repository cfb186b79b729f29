using RaftNode.Store.Keys;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Blocking;

/// <summary>Tracks the clients that are blocked on keys and determines the order in which they are served.</summary>
/// <remarks>
/// Keys are served in the order in which they became ready, and each key's clients are served in the order in which they blocked. The
/// result depends only on the order of commands.
/// </remarks>
internal sealed class WaitingLines
{
    private readonly Dictionary<int, Dictionary<byte[], WaitedKey>> _databases = [];
    private readonly Queue<WaitedKey> _ready = new();

    /// <summary>The wait queues of the key that is being served, ordered by the sequence number of each queue's next client.</summary>
    private readonly PriorityQueue<WaitingLine, long> _turns = new();

    /// <summary>Gets a value indicating whether any key with blocked clients is ready.</summary>
    public bool HasReady => _ready.Count > 0;

    /// <summary>Adds a client to the wait queue of a key. A client that specifies the same key twice is added only once.</summary>
    public void Join(BlockedClient client, Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (!_databases.TryGetValue(keyspace.Number, out var keys))
        {
            _databases[keyspace.Number] = keys = new Dictionary<byte[], WaitedKey>(BytesComparer.Instance);
        }

        if (!keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var key))
        {
            key = new WaitedKey(keyspace, name.ToArray());
            keys[key.Name] = key;
        }

        var (type, group) = (client.Request.Type, client.Request.ConsumerGroup);
        if (!key.Lines.TryGetValue((type, group), out var line))
        {
            key.Lines[(type, group)] = line = new WaitingLine(key, type, group);
        }

        if (line.Clients.Last?.Value != client)
        {
            client.Places.Add((line, line.Clients.AddLast(client)));
        }
    }

    /// <summary>Removes a client from all wait queues.</summary>
    public void Leave(BlockedClient client)
    {
        foreach (var (line, place) in client.Places)
        {
            line.Remove(place);
            if (line.Key.Lines.Count == 0)
            {
                _databases[line.Key.Keyspace.Number].Remove(line.Key.Name);
            }
        }

        client.Places.Clear();
    }

    /// <summary>
    /// Marks a modified key as ready if it might now satisfy its blocked clients. The clients are served after the current command.
    /// </summary>
    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (Find(keyspace, name) is { } key && (key.ReadyType is not null || key.HasConsumers))
        {
            Ready(key);
        }
    }

    /// <summary>
    /// Marks a key that is about to be removed as ready if a consumer group is blocked on it. This method must not look up the key's value,
    /// because the lookup would remove the key a second time.
    /// </summary>
    public void KeyLost(Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (Find(keyspace, name) is { HasConsumers: true } key)
        {
            Ready(key);
        }
    }

    /// <summary>
    /// Marks the affected keys as ready before a database is swapped or flushed. The key with the longest-waiting client is served first.
    /// </summary>
    public void DatabaseBecomes(Keyspace keyspace, Keyspace? other)
    {
        if (!_databases.TryGetValue(keyspace.Number, out var keys))
        {
            return;
        }

        foreach (var key in keys.Values.OrderBy(key => key.FirstNumber))
        {
            if (key.HasConsumers || (other is not null && WaitedKey.ReadyTypeOf(other.Peek(key.Name)) is not null))
            {
                Ready(key);
            }
        }
    }

    /// <summary>
    /// Returns the next blocked client that a ready key might satisfy, or null if there is none. The client stays queued until
    /// <see cref="Leave"/> is called.
    /// </summary>
    public (BlockedClient Client, WaitedKey Key)? Next()
    {
        do
        {
            while (_turns.TryDequeue(out var line, out _))
            {
                if (line.TakeTurn() is { } client)
                {
                    QueueTurn(line);
                    return (client, line.Key);
                }
            }
        }
        while (TryTakeReady());

        return null;
    }

    private WaitedKey? Find(Keyspace keyspace, ReadOnlySpan<byte> name) =>
        _databases.TryGetValue(keyspace.Number, out var keys)
            && keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var key)
            ? key
            : null;

    private bool TryTakeReady()
    {
        if (!_ready.TryDequeue(out var key))
        {
            return false;
        }

        // Clear the flag first, because serving the key's clients can make the key ready again.
        key.IsReady = false;
        foreach (var (_, line) in key.Lines)
        {
            line.Turn = line.Clients.First;
            QueueTurn(line);
        }

        return true;
    }

    private void QueueTurn(WaitingLine line)
    {
        if (line.Turn is { } place)
        {
            _turns.Enqueue(line, place.Value.Number);
        }
    }

    private void Ready(WaitedKey key)
    {
        if (!key.IsReady)
        {
            key.IsReady = true;
            _ready.Enqueue(key);
        }
    }
}
