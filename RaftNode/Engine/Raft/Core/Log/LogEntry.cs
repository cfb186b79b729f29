namespace RaftNode.Raft.Core.Log;

/// <summary>
/// Represents a Raft log entry. Entries are immutable, so the in-memory log, the disk writer and messages can share them.
/// </summary>
/// <param name="Position">The term and index of the entry.</param>
/// <param name="Kind">The type of the entry.</param>
/// <param name="Payload">The contents of the entry. The caller must not modify the buffer afterward.</param>
internal sealed record LogEntry(LogPosition Position, EntryKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// The approximate overhead of an entry in memory, in messages and on disk, in bytes. It ensures that empty entries also count toward
    /// size limits.
    /// </summary>
    public const int OverheadBytes = 64;

    public long Term => Position.Term;

    public long Index => Position.Index;

    /// <summary>Gets the number of bytes that this entry counts toward size limits.</summary>
    public int Size => Payload.Length + OverheadBytes;

    /// <summary>Determines whether two entries have the same position, kind and payload bytes.</summary>
    public bool Equals(LogEntry? other) =>
        other is not null && Position == other.Position && Kind == other.Kind && Payload.Span.SequenceEqual(other.Payload.Span);

    public override int GetHashCode() => HashCode.Combine(Position, Kind, Payload.Length);
}
