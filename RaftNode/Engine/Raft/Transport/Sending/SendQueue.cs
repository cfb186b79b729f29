namespace RaftNode.Raft.Transport.Sending;

/// <summary>The limits of what may wait for one member.</summary>
internal sealed record SendLimits
{
    /// <summary>
    /// Bytes of entries and snapshots. Twice what the leader has under way to a follower (its window of 8 MB), so it is reached only by
    /// defects; one message that is longer may wait alone.
    /// </summary>
    public long MaxBulkBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>The longest message of entries that waits without a connection: four usual ones.</summary>
    public long MaxWaitingBytes { get; init; } = 1024 * 1024;

    /// <summary>Heartbeats and replies: a leader sends sixteen heartbeats a second, and each message of entries has one reply.</summary>
    public int MaxUrgent { get; init; } = 1024;

    /// <summary>The same without a connection: old heartbeats are useless to a member that comes back.</summary>
    public int MaxWaitingUrgent { get; init; } = 16;
}

/// <summary>The bounded queue of messages for one member, so that a slow or dead member costs little memory.</summary>
internal sealed class SendQueue(SendLimits limits)
{
    private readonly List<OutgoingMessage> _votes = [];
    private readonly Queue<OutgoingMessage> _urgent = new();
    private readonly Queue<OutgoingMessage> _bulk = new();
    private long _bulkBytes;

    public long Bytes => _bulkBytes + _votes.Concat(_urgent).Sum(message => message.Length);

    public bool IsEmpty => _votes.Count == 0 && _urgent.Count == 0 && _bulk.Count == 0;

    /// <summary>Adds a message. Returns false if that has dropped entries or parts of a snapshot.</summary>
    public bool Add(OutgoingMessage message, bool isConnected)
    {
        switch (message.Precedence)
        {
            case Precedence.Vote:
                AddVote(message);
                return true;
            case Precedence.Urgent:
                while (_urgent.Count >= (isConnected ? limits.MaxUrgent : limits.MaxWaitingUrgent))
                {
                    _urgent.Dequeue();
                }

                _urgent.Enqueue(message);
                return true;
            default:
                return AddBulk(message, isConnected);
        }
    }

    public OutgoingMessage? TakeUrgent()
    {
        if (_votes.Count > 0)
        {
            var vote = _votes[0];
            _votes.RemoveAt(0);
            return vote;
        }

        return _urgent.TryDequeue(out var message) ? message : null;
    }

    public OutgoingMessage? TakeBulk()
    {
        if (_bulk.TryDequeue(out var message))
        {
            _bulkBytes -= message.Length;
        }

        return message;
    }

    /// <summary>Drops the waiting entries and snapshots. They are of no use once earlier ones are lost.</summary>
    public void DropBulk()
    {
        _bulkBytes = 0;
        _bulk.Clear();
    }

    private void AddVote(OutgoingMessage message)
    {
        _votes.RemoveAll(vote => vote.Kind == message.Kind);
        _votes.Add(message);
    }

    /// <summary>
    /// Only the latest message waits while there is no connection. The leader asks with single messages then, and the first connection
    /// that holds for a moment should have one to carry.
    /// </summary>
    private bool AddBulk(OutgoingMessage message, bool isConnected)
    {
        var dropsEarlier = _bulk.Count > 0 && (!isConnected || _bulkBytes + message.Length > limits.MaxBulkBytes);
        if (dropsEarlier)
        {
            DropBulk();
        }

        if (!isConnected && message.Length > limits.MaxWaitingBytes)
        {
            return false;
        }

        _bulk.Enqueue(message);
        _bulkBytes += message.Length;
        return !dropsEarlier;
    }
}
