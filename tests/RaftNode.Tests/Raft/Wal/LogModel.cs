using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;

namespace RaftNode.Tests.Raft.Wal;

/// <summary>An immutable, list-based reference model of the write-ahead log.</summary>
internal sealed record LogModel(LogPosition Base, IReadOnlyList<LogEntry> Entries, HardState HardState)
{
    public static LogModel Empty { get; } = new(LogPosition.Origin, [], default);

    public LogPosition Last => Entries is [.., var last] ? last.Position : Base;

    public LogPosition? GetPosition(long index) =>
        index == Base.Index ? Base : index > Base.Index && index <= Last.Index ? Entries[(int)(index - Base.Index - 1)].Position : null;

    public LogModel After(LogWrite write)
    {
        var log = write.Reset is { } position ? this with { Base = position, Entries = [] } : this;
        var kept = write.TruncateFrom is { } from ? log.Entries.Where(entry => entry.Index < from) : log.Entries;
        return log with { Entries = [.. kept, .. write.Entries], HardState = write.HardState ?? HardState };
    }

    public LogModel After(IEnumerable<LogWrite> writes) => writes.Aggregate(this, (log, write) => log.After(write));

    /// <summary>Returns the state that recovery should produce when this log is opened with the given snapshot.</summary>
    public LogModel From(LogPosition snapshot)
    {
        var entries = GetPosition(snapshot.Index) == snapshot ? Entries.Where(entry => entry.Index > snapshot.Index) : [];
        var log = this with { Base = snapshot, Entries = [.. entries] };
        log = log.Last.Term > HardState.Term ? log with { HardState = HardState with { Term = log.Last.Term, Vote = 0 } } : log;
        return HardState.RepairTarget <= log.Last ? log with { HardState = log.HardState with { RepairTarget = LogPosition.Origin } } : log;
    }

    public bool IsSame(LogModel other) => Base == other.Base && HardState == other.HardState && Entries.SequenceEqual(other.Entries);

    public override string ToString() => $"after {Base}: {string.Join(' ', Entries.Select(entry => entry.Position))}; {HardState}";
}
