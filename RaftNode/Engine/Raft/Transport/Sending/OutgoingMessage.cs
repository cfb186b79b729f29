namespace RaftNode.Raft.Transport.Sending;

/// <summary>Specifies the priority of an outgoing message, which determines the send order and how a full queue drops messages.</summary>
internal enum Precedence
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
internal sealed class OutgoingMessage(Precedence precedence, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte>[] payloads)
{
    private ReadOnlyMemory<byte> _piece = head;
    private int _nextPayload;

    public byte Kind { get; } = head.Span[0];

    public Precedence Precedence => precedence;

    /// <summary>Gets the number of bytes that haven't been read yet.</summary>
    public long Length { get; private set; } = head.Length + payloads.Sum(payload => (long)payload.Length);

    /// <summary>Copies the next bytes of the message into the target. The target must not be longer than the remaining data.</summary>
    public void Take(Span<byte> target)
    {
        Length -= target.Length;
        while (target.Length > _piece.Length)
        {
            _piece.Span.CopyTo(target);
            target = target[_piece.Length..];
            _piece = payloads[_nextPayload++];
        }

        _piece.Span[..target.Length].CopyTo(target);
        _piece = _piece[target.Length..];
    }
}
