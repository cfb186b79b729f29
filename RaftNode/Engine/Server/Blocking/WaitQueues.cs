using RaftNode.Store.Keys;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Blocking;

/// <summary>Tracks the clients that are blocked on keys and determines the order in which they are served.</summary>
/// <remarks>
/// Keys are served in the order in which they became ready, and each key's clients are served in the order in which they blocked. The
/// result depends only on the order of commands.
/// </remarks>
internal sealed class WaitQueues
{
    private readonly Dictionary<int, Dictionary<byte[], BlockingKey>> _databases = [];
    private readonly Queue<BlockingKey> _ready = new();

    /// <summary>The wait queues of the key that is being served, ordered by the sequence number of each queue's next client.</summary>
    private readonly PriorityQueue<WaitQueue, long> _serving = new();

    /// <summary>Gets a value indicating whether any key with blocked clients is ready.</summary>
    public bool HasReady => _ready.Count > 0;

    /// <summary>Adds a client to the wait queue of a key. A client that specifies the same key twice is added only once.</summary>
    public void Add(BlockedClient client, Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (!_databases.TryGetValue(keyspace.Number, out var keys))
        {
            _databases[keyspace.Number] = keys = new Dictionary<byte[], BlockingKey>(BytesComparer.Instance);
        }

        if (!keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var key))
        {
            key = new BlockingKey(keyspace, name.ToArray());
            keys[key.Name] = key;
        }

        var (type, group) = (client.Request.Type, client.Request.ConsumerGroup);
        if (!key.Queues.TryGetValue((type, group), out var queue))
        {
            key.Queues[(type, group)] = queue = new WaitQueue(key, type, group);
        }

        if (queue.Clients.Last?.Value != client)
        {
            client.QueueNodes.Add((queue, queue.Clients.AddLast(client)));
        }
    }

    /// <summary>Removes a client from all wait queues.</summary>
    public void Remove(BlockedClient client)
    {
        foreach (var (queue, node) in client.QueueNodes)
        {
            queue.Remove(node);
            if (queue.Key.Queues.Count == 0)
            {
                _databases[queue.Key.Keyspace.Number].Remove(queue.Key.Name);
            }
        }

        client.QueueNodes.Clear();
    }

    /// <summary>
    /// Marks a modified key as ready if it might now satisfy its blocked clients. The clients are served after the current command.
    /// </summary>
    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (Find(keyspace, name) is { } key && (key.ReadyType is not null || key.HasConsumers))
        {
            MarkReady(key);
        }
    }

    /// <summary>
    /// Marks a key that is about to be removed as ready if a consumer group is blocked on it. This method must not look up the key's value,
    /// because the lookup would remove the key a second time.
    /// </summary>
    public void KeyRemoving(Keyspace keyspace, ReadOnlySpan<byte> name)
    {
        if (Find(keyspace, name) is { HasConsumers: true } key)
        {
            MarkReady(key);
        }
    }

    /// <summary>
    /// Marks the affected keys as ready before a database is swapped or flushed. The key with the longest-waiting client is served first.
    /// </summary>
    public void DatabaseReplacing(Keyspace keyspace, Keyspace? other)
    {
        if (!_databases.TryGetValue(keyspace.Number, out var keys))
        {
            return;
        }

        foreach (var key in keys.Values.OrderBy(key => key.FirstSequence))
        {
            if (key.HasConsumers || (other is not null && BlockingKey.GetReadyType(other.Peek(key.Name)) is not null))
            {
                MarkReady(key);
            }
        }
    }

    /// <summary>
    /// Returns the next blocked client that a ready key might satisfy, or null if there is none. The client stays queued until
    /// <see cref="Remove"/> is called.
    /// </summary>
    public (BlockedClient Client, BlockingKey Key)? Next()
    {
        do
        {
            while (_serving.TryDequeue(out var queue, out _))
            {
                if (queue.TakeNext() is { } client)
                {
                    Schedule(queue);
                    return (client, queue.Key);
                }
            }
        }
        while (TryTakeReady());

        return null;
    }

    private BlockingKey? Find(Keyspace keyspace, ReadOnlySpan<byte> name) =>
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
        foreach (var (_, queue) in key.Queues)
        {
            queue.NextNode = queue.Clients.First;
            Schedule(queue);
        }

        return true;
    }

    private void Schedule(WaitQueue queue)
    {
        if (queue.NextNode is { } node)
        {
            _serving.Enqueue(queue, node.Value.Sequence);
        }
    }

    private void MarkReady(BlockingKey key)
    {
        if (!key.IsReady)
        {
            key.IsReady = true;
            _ready.Enqueue(key);
        }
    }
}
