using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Recovery;
using RaftNode.Raft.Wal.Segments;
using RaftNode.Raft.Wal.Terms;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>Implements the on-disk WAL. Writes are synchronous and are durable when they return.</summary>
/// <remarks>
/// Only <see cref="Index"/> and <see cref="Statistics"/> are thread-safe. The instance must not be used after a disk failure, because the
/// contents of the files are unknown until the next recovery scan.
/// </remarks>
internal sealed class DurableLog : IDisposable
{
    private readonly LogLimits _limits;
    private readonly TermFile _terms;
    private readonly SyncMeter _meter;
    private readonly SegmentFiles _segments;
    private readonly BatchPlan _plan = new();
    private long _batch;
    private long _entries;
    private SyncMarker? _unmarked;

    public DurableLog(IDisk disk, LogIdentity identity, LogLimits limits, TermFile terms, ScannedLog scanned, TimeProvider time)
    {
        _limits = limits;
        _terms = terms;
        _meter = new SyncMeter(time);
        _segments = new SegmentFiles(disk, identity, limits, scanned.Segments, _meter);
        _batch = scanned.LastBatch;
        Index = scanned.Index;
    }

    /// <summary>Gets the sparse index that maps persisted entries to file locations.</summary>
    public EntryIndex Index { get; }

    /// <summary>Gets the persisted hard state.</summary>
    public HardState HardState => _terms.HardState;

    public LogStatistics Statistics()
    {
        var (syncs, longest, total) = _meter.Statistics;
        var (count, bytes) = _segments.Size;
        return new LogStatistics(count, bytes, Index.Base, Index.Last, syncs, longest, total, Volatile.Read(ref _entries));
    }

    /// <summary>
    /// Persists the writes in order with a single fsync. A log reset or a hard state change requires additional fsync calls.
    /// </summary>
    /// <exception cref="DiskException">The operation failed, and the writes may have been partially persisted.</exception>
    public void Write(IReadOnlyList<LogWrite> writes)
    {
        _plan.Begin(Index);
        for (var i = 0; i < writes.Count; i++)
        {
            if (writes[i].Reset is { } position)
            {
                WritePlan();
                Reset(position);
                _plan.Begin(Index);
            }

            _plan.Add(writes[i], Index);
        }

        WritePlan();
        _plan.Begin(Index);
    }

    /// <summary>Writes a sync marker, which records that the last batch is durable.</summary>
    /// <remarks>
    /// Each batch proves that the previous batch was synced, so a marker is needed only when no batch follows. The write can be
    /// acknowledged before the marker is written.
    /// </remarks>
    /// <exception cref="DiskException">The marker can't be written.</exception>
    public void Mark()
    {
        if (_unmarked is { } mark)
        {
            _unmarked = null;
            _terms.WriteMarker(mark);
        }
    }

    /// <summary>Deletes the segments that aren't needed for entries after the specified index.</summary>
    /// <exception cref="DiskException">The deletion failed. The segments may still exist.</exception>
    public void Compact(long index)
    {
        var (count, position) = _segments.FindCompactable(index);
        if (count > 0)
        {
            // Update the index first so that readers stop looking for entries in the files that are about to be deleted.
            Index.Compact(position);
            _segments.Delete(count);
        }
    }

    public void Dispose()
    {
        _segments.Dispose();
        _terms.Dispose();
    }

    /// <summary>
    /// Writes the pending batch. The hard state is written first so that an entry is never persisted before its term. The repair target is
    /// updated last, after the entries that reach it are durable.
    /// </summary>
    private void WritePlan()
    {
        if (_plan.HardState is { } state)
        {
            Write(state with { RepairTarget = HardState.RepairTarget });
        }

        if (_plan.Records.Count > 0)
        {
            AppendPlan();
        }

        Write(_plan.HardState ?? HardState);
    }

    private void Write(HardState state)
    {
        if (state != HardState)
        {
            _meter.Measure(() => _terms.Write(state));
        }
    }

    private void Reset(LogPosition position)
    {
        _segments.Begin(position, _batch + 1, isReset: true);
        Append(new BatchHeader(_batch + 1, 0, position), []);
        Index.Reset(position);

        // Write a sync marker before deleting the old segments, because they are the only other evidence of how far the log had advanced.
        Mark();
        _segments.DeleteAllButLast();
    }

    private void AppendPlan()
    {
        if (_segments.LastLength is not { } length || length >= _limits.SegmentBytes)
        {
            _segments.Begin(Index.Last, _batch + 1, isReset: false);
        }

        var location = Append(new BatchHeader(_batch + 1, _plan.BodyLength, _plan.Last), _plan.Records);
        for (var i = 0; i < _plan.Records.Count; i++)
        {
            var record = _plan.Records[i];
            if (record.Entry is { } entry)
            {
                Index.Append(location with { Position = entry.Position });
                _entries++;
            }
            else
            {
                Index.Truncate(record.TruncateFrom);
            }

            location = location with { Offset = location.Offset + record.TotalLength };
        }
    }

    private EntryLocation Append(BatchHeader batch, IReadOnlyList<PlannedRecord> records)
    {
        var location = _segments.Append(batch, records);
        _batch = batch.Number;
        _unmarked = new SyncMarker(_batch, batch.Last);
        return location;
    }
}
