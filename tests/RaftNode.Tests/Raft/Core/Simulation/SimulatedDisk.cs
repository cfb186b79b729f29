using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>
/// Simulates a node's disk. Writes are persisted in order, after a delay. A crash loses pending writes and may leave one of them partially
/// written.
/// </summary>
internal sealed class SimulatedDisk(RecoveredState first) : ILogReader
{
    private readonly Queue<DiskWrite> _posted = new();
    private readonly Dictionary<LogPosition, byte[]> _snapshots = [];
    private HardState _hardState = first.HardState;
    private LogPosition _start = first.Start;
    private List<LogEntry> _entries = [.. first.Entries];

    /// <summary>Gets the latest snapshot, which is replaced atomically.</summary>
    public (SnapshotMetadata Content, byte[] Data) Snapshot { get; private set; } = (first.Snapshot, []);

    /// <summary>Gets the number of writes that are not yet persisted.</summary>
    public int PendingWrites => _posted.Count;

    public void Post(RaftEffects effects)
    {
        if (effects.Write > 0)
        {
            _posted.Enqueue(new DiskWrite(effects.Write, effects.Reset, effects.TruncateFrom, [.. effects.Entries], effects.HardState));
        }
    }

    /// <summary>Persists up to <paramref name="count"/> pending writes.</summary>
    /// <returns>The sequence number of the last write persisted.</returns>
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

    /// <summary>
    /// Simulates a power loss. A random number of pending writes are persisted, the next one may be torn, and the rest are lost.
    /// </summary>
    public void LosePower(Random random)
    {
        Synchronize(random.Next(_posted.Count + 1));
        if (_posted.TryDequeue(out var torn) && random.Next(2) == 0)
        {
            Write(torn, random.Next(torn.Entries.Length + 1));
        }

        _posted.Clear();
    }

    /// <summary>Simulates corruption that destroys all entries from the given index onward.</summary>
    public void Damage(long index)
    {
        var last = _entries[^1].Position;
        _entries.RemoveAll(entry => entry.Index >= index);
        _hardState = _hardState with { RepairTarget = last };
    }

    public void Save(SnapshotMetadata content, byte[] data)
    {
        Snapshot = (content, data);
        _snapshots[content.Position] = data;
    }

    /// <summary>Returns the data of a snapshot, or null if the snapshot has been deleted.</summary>
    public byte[]? Read(LogPosition snapshot) => _snapshots.GetValueOrDefault(snapshot);

    /// <summary>Deletes all snapshots except the latest.</summary>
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

    /// <summary>
    /// Returns the state that a node recovers on restart. A log that doesn't contain the snapshot's last entry is outdated and is
    /// discarded.
    /// </summary>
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
            Assert.True(entry.Index == last.Index + 1, $"Entry {entry.Position} was written out of order, after {last}.");
            _entries.Add(entry);
        }
    }

    private sealed record DiskWrite(long Number, LogPosition? Reset, long? TruncateFrom, LogEntry[] Entries, HardState? HardState);
}
