using RaftNode.Store.Keys;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Blocking;

/// <summary>
/// The clients that wait for keys, and their order once keys are ready: the keys in the order in which they became so, and for each key the
/// clients in the order in which they came. Nothing but the order of commands decides it.
/// </summary>
internal sealed class WaitingLines
{
    private readonly Dictionary<int, Dictionary<byte[], WaitedKey>> _databases = [];
    private readonly Queue<WaitedKey> _ready = new();

    /// <summary>The lines of the key that is being served, by the number of the next client of each.</summary>
    private readonly PriorityQueue<WaitingLine, long> _turns = new();

    /// <summary>Whether a key is ready for which clients wait.</summary>
    public bool HasReady => _ready.Count > 0;

    /// <summary>Puts a client in line for a key; a key that it has named twice counts once.</summary>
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

    /// <summary>Takes a client out of all lines.</summary>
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

    /// <summary>Marks a changed key as ready if it may serve its clients now. They get their turns after the command.</summary>
    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (Find(keyspace, name) is { } key && (key.ReadyType is not null || key.HasConsumers))
        {
            Ready(key);
        }
    }

    /// <summary>Marks a key that is about to go as ready for its consumers. Looking it up here would remove it a second time.</summary>
    public void KeyLost(Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (Find(keyspace, name) is { HasConsumers: true } key)
        {
            Ready(key);
        }
    }

    /// <summary>A database is about to have what another one has, or nothing. The longest wait is served first.</summary>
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

    /// <summary>The next client that a key may serve, or null. It stays in line until <see cref="Leave"/>.</summary>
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

        // The clients that it serves may make it ready again.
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
