namespace RaftNode.Raft.Transport.Sending;

/// <summary>Defines the limits of a peer's send queue.</summary>
internal sealed record SendLimits
{
    /// <summary>
    /// Gets the maximum total size of the queued entries and snapshot chunks, in bytes. A larger message can be queued by itself.
    /// </summary>
    /// <remarks>
    /// The default is twice the leader's 8 MB flow control window, so the limit shouldn't be reached in normal operation.
    /// </remarks>
    public long MaxBulkBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>Gets the maximum size of a bulk message that is queued while the peer is disconnected, in bytes.</summary>
    public long MaxWaitingBytes { get; init; } = 1024 * 1024;

    /// <summary>Gets the maximum number of queued heartbeats and replies while the peer is connected.</summary>
    public int MaxUrgent { get; init; } = 1024;

    /// <summary>
    /// Gets the maximum number of queued heartbeats and replies while the peer is disconnected. The limit is low because old heartbeats are
    /// useless after a reconnect.
    /// </summary>
    public int MaxWaitingUrgent { get; init; } = 16;
}

/// <summary>
/// A bounded priority queue of outgoing messages for one peer. The bounds limit the memory that a slow or unreachable peer can consume.
/// </summary>
internal sealed class SendQueue(SendLimits limits)
{
    private readonly List<OutgoingMessage> _votes = [];
    private readonly Queue<OutgoingMessage> _urgent = new();
    private readonly Queue<OutgoingMessage> _bulk = new();
    private long _bulkBytes;

    public long Bytes => _bulkBytes + _votes.Concat(_urgent).Sum(message => message.Length);

    public bool IsEmpty => _votes.Count == 0 && _urgent.Count == 0 && _bulk.Count == 0;

    /// <summary>Queues a message. Returns false if any log entries or snapshot chunks were dropped as a result.</summary>
    public bool Add(OutgoingMessage message, bool isConnected)
    {
        switch (message.MessagePriority)
        {
            case MessagePriority.Vote:
                AddVote(message);
                return true;
            case MessagePriority.Urgent:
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

    /// <summary>Drops the queued entries and snapshot chunks, which the peer can't use after earlier messages were lost.</summary>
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
    /// Queues a bulk message. While the peer is disconnected, only the latest message is kept, so that the leader's current probe is ready
    /// to send when a connection opens.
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
