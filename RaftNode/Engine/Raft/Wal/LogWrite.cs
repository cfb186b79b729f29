using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal;

/// <summary>
/// Contains one batch of changes that the Raft core needs persisted. Writes are persisted in the order in which they are queued.
/// </summary>
internal sealed record LogWrite
{
    /// <summary>Gets the sequence number that the writer reports when the write is durable. See <see cref="RaftEffects.Write"/>.</summary>
    public required long Number { get; init; }

    /// <summary>Gets the position of a persisted snapshot after which the log restarts empty, or null to keep the log.</summary>
    public LogPosition? Reset { get; init; }

    /// <summary>Gets the index of the first existing entry to discard, or null if no truncation is needed.</summary>
    public long? TruncateFrom { get; init; }

    /// <summary>Gets the entries to append to the log.</summary>
    public IReadOnlyList<LogEntry> Entries { get; init; } = [];

    /// <summary>Gets the hard state to persist, or null if it hasn't changed.</summary>
    public HardState? HardState { get; init; }

    /// <summary>Gets the approximate size of the write, in bytes.</summary>
    internal long Size => LogEntry.OverheadBytes + Entries.Sum(entry => (long)entry.Size);

    /// <summary>
    /// Creates a write from the effects of the Raft core. The entry list is copied because the core reuses the effects object.
    /// </summary>
    public static LogWrite FromEffects(RaftEffects effects) => new()
    {
        Number = effects.Write,
        Reset = effects.Reset,
        TruncateFrom = effects.TruncateFrom,
        Entries = effects.Entries.Count == 0 ? [] : effects.Entries.ToArray(),
        HardState = effects.HardState,
    };
}
