namespace RaftNode.Raft.Core.Log;

/// <summary>An entry of the log. It is never changed, so that log, disk and messages can share it.</summary>
/// <param name="Position">The position of the entry in the log.</param>
/// <param name="Kind">The purpose of the entry.</param>
/// <param name="Payload">The entry's bytes. The caller must not change them afterwards.</param>
internal sealed record LogEntry(LogPosition Position, EntryKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>An entry's approximate overhead in memory, in messages and on disk, so that limits count empty entries too.</summary>
    public const int OverheadBytes = 64;

    public long Term => Position.Term;

    public long Index => Position.Index;

    /// <summary>The size of the entry for limits in bytes.</summary>
    public int Size => Payload.Length + OverheadBytes;

    /// <summary>Entries are equal when their bytes are.</summary>
    public bool Equals(LogEntry? other) =>
        other is not null && Position == other.Position && Kind == other.Kind && Payload.Span.SequenceEqual(other.Payload.Span);

    public override int GetHashCode() => HashCode.Combine(Position, Kind, Payload.Length);
}
