namespace RaftNode.Transport.Sending;

/// <summary>Which of two messages that wait goes first, and which may be lost when there are too many.</summary>
internal enum Precedence
{
    /// <summary>Elections: first, and never lost but for a later one of the same kind.</summary>
    Vote,

    /// <summary>Heartbeats and replies: before what is long. The oldest is lost when there are too many; the next one says the same.</summary>
    Urgent,

    /// <summary>Entries and snapshots: in parts, between which the others go (J20). All are lost when there are too many, and the sender is told.</summary>
    Bulk,
}

/// <summary>A message as it goes over the wire. The bytes of entries are not copied into it: they stay where the log has them.</summary>
/// <param name="Kind">Its kind, by which a later one takes the place of an earlier one that waits.</param>
/// <param name="Precedence">Before and after which others it goes.</param>
/// <param name="Head">The first bytes.</param>
/// <param name="Payloads">The bytes that follow them, one piece after the other.</param>
internal sealed record OutgoingMessage(byte Kind, Precedence Precedence, ReadOnlyMemory<byte> Head, IReadOnlyList<ReadOnlyMemory<byte>> Payloads)
{
    /// <summary>The number of bytes in the message.</summary>
    public long Length { get; } = Head.Length + Payloads.Sum(payload => (long)payload.Length);
}
