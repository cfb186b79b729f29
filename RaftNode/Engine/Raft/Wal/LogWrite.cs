using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal;

/// <summary>The write of one round of the core. It comes to the disk as a whole, before any write that is posted later.</summary>
internal sealed record LogWrite
{
    /// <summary>The number that the writer reports once the write is on the disk (<see cref="RaftEffects.Write"/>).</summary>
    public required long Number { get; init; }

    /// <summary>The log is to be empty and to begin after this position, which a snapshot on the disk has; null if not.</summary>
    public LogPosition? Reset { get; init; }

    /// <summary>The index from which on all entries that were written before are void; null for none.</summary>
    public long? TruncateFrom { get; init; }

    /// <summary>Entries that follow the last one.</summary>
    public IReadOnlyList<LogEntry> Entries { get; init; } = [];

    /// <summary>Term, vote and the position to reach; null leaves them unchanged.</summary>
    public HardState? HardState { get; init; }

    /// <summary>The approximate size of the write, in bytes.</summary>
    internal long Size => LogEntry.OverheadBytes + Entries.Sum(entry => (long)entry.Size);

    /// <summary>Copies the write that a round of the core wants, since the core may change its effects afterwards.</summary>
    public static LogWrite Of(RaftEffects effects) => new()
    {
        Number = effects.Write,
        Reset = effects.Reset,
        TruncateFrom = effects.TruncateFrom,
        Entries = effects.Entries.Count == 0 ? [] : effects.Entries.ToArray(),
        HardState = effects.HardState,
    };
}
