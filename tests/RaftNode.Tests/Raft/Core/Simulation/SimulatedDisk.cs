using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>
/// The disk of a member: writes take effect in order, and later than they were posted. A crash loses those that have not, the first of
/// them perhaps not as a whole.
/// </summary>
internal sealed class SimulatedDisk(RecoveredState first) : ILogReader
{
    private readonly Queue<DiskWrite> _posted = new();
    private readonly Dictionary<LogPosition, byte[]> _snapshots = [];
    private HardState _hardState = first.HardState;
    private LogPosition _start = first.Start;
    private List<LogEntry> _entries = [.. first.Entries];

    /// <summary>The latest snapshot; it is replaced as a whole.</summary>
    public (SnapshotContent Content, byte[] Data) Snapshot { get; private set; } = (first.Snapshot, []);

    /// <summary>The number of writes that wait.</summary>
    public int Waiting => _posted.Count;

    public void Post(RaftEffects effects)
    {
        if (effects.Write > 0)
        {
            _posted.Enqueue(new DiskWrite(effects.Write, effects.Reset, effects.TruncateFrom, [.. effects.Entries], effects.HardState));
        }
    }

    /// <summary>Brings writes to the disk.</summary>
    /// <returns>The number of the last one.</returns>
    public long Synchronize(int count)
    {
        var last = 0L;
        for (; count > 0 && _posted.TryDequeue(out var write); count--)
        {
            Write(write, write.Entries.Length);
            _hardState = write.HardState ?? _hardState;
            last = write.Number;
        }

        return last;
    }

    /// <summary>The power fails: of the writes that wait, some reached the disk, and of the next one the first entries.</summary>
    public void LosePower(Random random)
    {
        Synchronize(random.Next(_posted.Count + 1));
        if (_posted.TryDequeue(out var torn) && random.Next(2) == 0)
        {
            Write(torn, random.Next(torn.Entries.Length + 1));
        }

        _posted.Clear();
    }

    /// <summary>Entries from this index on cannot be read any more.</summary>
    public void Damage(long index)
    {
        var last = _entries[^1].Position;
        _entries.RemoveAll(entry => entry.Index >= index);
        _hardState = _hardState with { MustReach = last };
    }

    public void Save(SnapshotContent content, byte[] data)
    {
        Snapshot = (content, data);
        _snapshots[content.Position] = data;
    }

    /// <summary>The bytes of a snapshot, unless it is not kept any more.</summary>
    public byte[]? Read(LogPosition snapshot) => _snapshots.GetValueOrDefault(snapshot);

    /// <summary>Deletes all snapshots but the latest.</summary>
    public void DeleteOldSnapshots()
    {
        foreach (var position in _snapshots.Keys.Where(position => position != Snapshot.Content.Position).ToArray())
        {
            _snapshots.Remove(position);
        }
    }

    public void Compact(long index)
    {
        if (index > _start.Index && _entries.Find(entry => entry.Index == index) is { } last)
        {
            _start = last.Position;
            _entries.RemoveAll(entry => entry.Index <= index);
        }
    }

    /// <summary>Returns the state that a restart finds. A log that does not contain the snapshot's last entry is older than it, or was superseded.</summary>
    public RecoveredState Recover()
    {
        var position = Snapshot.Content.Position;
        var last = _entries.Count > 0 ? _entries[^1].Position : _start;
        var contains = position == _start || _entries.Exists(entry => entry.Position == position);
        if (position.Index > 0 && (!contains || last.Index < position.Index))
        {
            _start = position;
            _entries = [];
        }

        return new RecoveredState(_hardState, Snapshot.Content, _start, [.. _entries]);
    }

    public bool TryRead(long first, long last, long maxBytes, List<LogEntry> entries)
    {
        var bytes = 0L;
        foreach (var entry in _entries.Where(entry => entry.Index >= first && entry.Index <= last))
        {
            bytes += entry.Size;
            if (entries.Count > 0 && bytes > maxBytes)
            {
                break;
            }

            entries.Add(entry);
        }

        return entries.Count > 0 && entries[0].Index == first;
    }

    private void Write(DiskWrite write, int entries)
    {
        if (write.Reset is { } start)
        {
            _start = start;
            _entries = [];
        }

        if (write.TruncateFrom is { } index)
        {
            _entries.RemoveAll(entry => entry.Index >= index);
        }

        foreach (var entry in write.Entries.Take(entries))
        {
            var last = _entries.Count > 0 ? _entries[^1].Position : _start;
            Assert.True(entry.Index == last.Index + 1, $"entry {entry.Position} is written after {last}");
            _entries.Add(entry);
        }
    }

    private sealed record DiskWrite(long Number, LogPosition? Reset, long? TruncateFrom, LogEntry[] Entries, HardState? HardState);
}
