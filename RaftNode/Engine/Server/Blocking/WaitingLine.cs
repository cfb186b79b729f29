using RaftNode.Store.Keys;

namespace RaftNode.Server.Blocking;

/// <summary>The clients that want the same of one key, in their order of arrival. A key that cannot serve them skips all at once.</summary>
internal sealed class WaitingLine(WaitedKey key, DataType type, string? consumerGroup)
{
    public WaitedKey Key { get; } = key;

    public LinkedList<BlockedClient> Clients { get; } = [];

    /// <summary>The place of the client whose turn is next while the key is served.</summary>
    public LinkedListNode<BlockedClient>? Turn { get; set; }

    /// <summary>Takes the client whose turn it is; null when the key has nothing more for this line.</summary>
    public BlockedClient? TakeTurn()
    {
        // A consumer that is still in line after its turn has found nothing, and so would the rest of its group.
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
