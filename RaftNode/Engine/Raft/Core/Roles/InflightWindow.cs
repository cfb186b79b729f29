namespace RaftNode.Raft.Core.Roles;

/// <summary>Entries in flight to a member, which it has not acknowledged yet.</summary>
internal sealed class InflightWindow(long maxBytes, int maxMessages)
{
    private readonly Queue<(long LastIndex, long Bytes)> _messages = new();
    private long _bytes;
    private bool _isDraining;

    public bool IsEmpty => _messages.Count == 0;

    /// <summary>Whether nothing more should be sent. One message always fits, however large.</summary>
    public bool IsFull => _messages.Count >= maxMessages || _bytes >= maxBytes || (_isDraining && !IsEmpty);

    /// <summary>Closes the window until all messages in flight are acknowledged.</summary>
    public void Drain() => _isDraining = true;

    public void Add(long lastIndex, long bytes)
    {
        _messages.Enqueue((lastIndex, bytes));
        _bytes += bytes;
        _isDraining = false;
    }

    /// <summary>Everything up to this index has arrived.</summary>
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
