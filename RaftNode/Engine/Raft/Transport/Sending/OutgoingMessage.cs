namespace RaftNode.Raft.Transport.Sending;

/// <summary>Specifies the priority of an outgoing message, which determines the send order and how a full queue drops messages.</summary>
internal enum MessagePriority
{
    /// <summary>
    /// Election messages, which are sent first. A queued message is dropped only when a newer message of the same type replaces it.
    /// </summary>
    Vote,

    /// <summary>Heartbeats and replies, which are sent before bulk data. A full queue drops the oldest message.</summary>
    Urgent,

    /// <summary>
    /// Log entries and snapshot chunks, which have the lowest priority. A full queue drops all earlier bulk messages and reports the loss.
    /// </summary>
    Bulk,
}

/// <summary>
/// Represents an encoded message as a header followed by payloads that reference the log's memory. The bytes can be read only once.
/// </summary>
internal sealed class OutgoingMessage(MessagePriority priority, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte>[] payloads)
{
    private ReadOnlyMemory<byte> _current = head;
    private int _nextPayload;

    public byte Kind { get; } = head.Span[0];

    public MessagePriority MessagePriority => priority;

    /// <summary>Gets the number of bytes that haven't been read yet.</summary>
    public long Length { get; private set; } = head.Length + payloads.Sum(payload => (long)payload.Length);

    /// <summary>Copies the next bytes of the message into the target. The target must not be longer than the remaining data.</summary>
    public void Take(Span<byte> target)
    {
        Length -= target.Length;
        while (target.Length > _current.Length)
        {
            _current.Span.CopyTo(target);
            target = target[_current.Length..];
            _current = payloads[_nextPayload++];
        }

        _current.Span[..target.Length].CopyTo(target);
        _current = _current[target.Length..];
    }
}
