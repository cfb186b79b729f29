namespace RaftNode.Transport.Sending;

/// <summary>Which of two messages that wait goes first, and which may be lost when there are too many.</summary>
internal enum Precedence
{
    /// <summary>Elections: first, and never lost but for a later one of the same kind.</summary>
    Vote,

    /// <summary>Heartbeats and replies, before bulk. A full queue drops the oldest, which the next one repeats.</summary>
    Urgent,

    /// <summary>Entries and snapshots, in parts between the others (J20). A full queue drops all, and reports it.</summary>
    Bulk,
}

/// <summary>An encoded message: its head, then payloads that stay in the log's memory.</summary>
internal sealed record OutgoingMessage(Precedence Precedence, ReadOnlyMemory<byte> Head, IReadOnlyList<ReadOnlyMemory<byte>> Payloads)
{
    public byte Kind => Head.Span[0];

    public long Length { get; } = Head.Length + Payloads.Sum(payload => (long)payload.Length);
}
