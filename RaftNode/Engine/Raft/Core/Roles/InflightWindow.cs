namespace RaftNode.Raft.Core.Roles;

/// <summary>Implements flow control by tracking the unacknowledged AppendEntries messages sent to a follower.</summary>
internal sealed class InflightWindow(long maxBytes, int maxMessages)
{
    private readonly Queue<(long LastIndex, long Bytes)> _messages = new();
    private long _bytes;
    private bool _isDraining;

    public bool IsEmpty => _messages.Count == 0;

    /// <summary>Gets a value indicating whether the window is full. An empty window accepts a message of any size.</summary>
    public bool IsFull => _messages.Count >= maxMessages || _bytes >= maxBytes || (_isDraining && !IsEmpty);

    /// <summary>Blocks further sends until all in-flight messages have been acknowledged.</summary>
    public void Drain() => _isDraining = true;

    public void Add(long lastIndex, long bytes)
    {
        _messages.Enqueue((lastIndex, bytes));
        _bytes += bytes;
        _isDraining = false;
    }

    /// <summary>Removes the messages whose entries have been acknowledged up to the specified index.</summary>
    public void Acknowledge(long index)
    {
        while (_messages.TryPeek(out var first) && first.LastIndex <= index)
        {
            _bytes -= first.Bytes;
            _messages.Dequeue();
        }
    }

    public void Clear()
    {
        _messages.Clear();
        _bytes = 0;
    }
}
