using RaftNode.Store.Keys;

namespace RaftNode.Server.Blocking;

/// <summary>
/// A FIFO queue of the clients that are blocked on the same key for the same data type and consumer group. If the key can't serve them, the
/// whole queue is skipped in one step.
/// </summary>
internal sealed class WaitingLine(WaitedKey key, DataType type, string? consumerGroup)
{
    public WaitedKey Key { get; } = key;

    public LinkedList<BlockedClient> Clients { get; } = [];

    /// <summary>Gets or sets the queue node of the next client to serve while the key is being processed.</summary>
    public LinkedListNode<BlockedClient>? Turn { get; set; }

    /// <summary>Returns the next client to serve, or null if the key has no more data for this queue.</summary>
    public BlockedClient? TakeTurn()
    {
        // If an earlier consumer is still queued, it found no new entries, so the rest of its consumer group won't find any either.
        if (Turn is not { } place || (consumerGroup is null ? Key.ReadyType != type : place.Previous is not null))
        {
            Turn = null;
            return null;
        }

        Turn = place.Next;
        return place.Value;
    }

    public void Remove(LinkedListNode<BlockedClient> place)
    {
        if (Turn == place)
        {
            Turn = place.Next;
        }

        Clients.Remove(place);
        if (Clients.Count == 0)
        {
            Key.Lines.Remove((type, consumerGroup));
        }
    }
}
