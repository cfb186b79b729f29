using RaftNode.Store.Keys;

namespace RaftNode.Server.Blocking;

/// <summary>
/// A FIFO queue of the clients that are blocked on the same key for the same data type and consumer group. If the key can't serve them, the
/// whole queue is skipped in one step.
/// </summary>
internal sealed class WaitQueue(BlockingKey key, DataType type, string? consumerGroup)
{
    public BlockingKey Key { get; } = key;

    public LinkedList<BlockedClient> Clients { get; } = [];

    /// <summary>Gets or sets the queue node of the next client to serve while the key is being processed.</summary>
    public LinkedListNode<BlockedClient>? NextNode { get; set; }

    /// <summary>Returns the next client to serve, or null if the key has no more data for this queue.</summary>
    public BlockedClient? TakeNext()
    {
        // If an earlier consumer is still queued, it found no new entries, so the rest of its consumer group won't find any either.
        if (NextNode is not { } node || (consumerGroup is null ? Key.ReadyType != type : node.Previous is not null))
        {
            NextNode = null;
            return null;
        }

        NextNode = node.Next;
        return node.Value;
    }

    public void Remove(LinkedListNode<BlockedClient> node)
    {
        if (NextNode == node)
        {
            NextNode = node.Next;
        }

        Clients.Remove(node);
        if (Clients.Count == 0)
        {
            Key.Queues.Remove((type, consumerGroup));
        }
    }
}
