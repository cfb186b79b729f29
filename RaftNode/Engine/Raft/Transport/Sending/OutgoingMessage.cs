namespace RaftNode.Raft.Transport.Sending;

/// <summary>The class of a message decides when it is sent, and whether a full queue may drop it.</summary>
internal enum Precedence
{
    /// <summary>Messages of elections go first. Only a later one of the same kind replaces one.</summary>
    Vote,

    /// <summary>Heartbeats and replies go before bulk. A full queue drops the oldest, which the next one repeats.</summary>
    Urgent,

    /// <summary>Entries and snapshots go in parts between the others. A full queue drops all, and reports it.</summary>
    Bulk,
}

/// <summary>An encoded message: its head, then payloads that stay in the log's memory. Its bytes are taken once.</summary>
internal sealed class OutgoingMessage(Precedence precedence, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte>[] payloads)
{
    private ReadOnlyMemory<byte> _piece = head;
    private int _nextPayload;

    public byte Kind { get; } = head.Span[0];

    public Precedence Precedence => precedence;

    /// <summary>The number of bytes that are not taken yet.</summary>
    public long Length { get; private set; } = head.Length + payloads.Sum(payload => (long)payload.Length);

    /// <summary>Fills the target with the next bytes. So many must be left.</summary>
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
