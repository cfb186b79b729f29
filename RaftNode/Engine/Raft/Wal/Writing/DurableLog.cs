using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Recovery;
using RaftNode.Raft.Wal.Segments;
using RaftNode.Raft.Wal.Terms;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>The log on the disk. Each method returns when its change is durable.</summary>
/// <remarks>
/// One thread uses it, though any may read <see cref="Places"/> and <see cref="Statistics"/>. After a failure the disk is not used again:
/// only the full scan at the next start can establish its content.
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
    private DurableMark? _unmarked;

    public DurableLog(IDisk disk, LogIdentity identity, LogLimits limits, TermFile terms, ScannedLog scanned, TimeProvider time)
    {
        _limits = limits;
        _terms = terms;
        _meter = new SyncMeter(time);
        _segments = new SegmentFiles(disk, identity, limits, scanned.Segments, _meter);
        _batch = scanned.LastBatch;
        Places = scanned.Places;
    }

    /// <summary>The places of the entries that are on the disk.</summary>
    public EntryPlaces Places { get; }

    /// <summary>The hard state that is on the disk.</summary>
    public HardState HardState => _terms.HardState;

    public LogStatistics Statistics()
    {
        var (syncs, longest, total) = _meter.Statistics;
        var (count, bytes) = _segments.Size;
        return new LogStatistics(count, bytes, Places.Base, Places.Last, syncs, longest, total, Volatile.Read(ref _entries));
    }

    /// <summary>Performs writes in order with one sync. A reset or a new hard state takes more.</summary>
    /// <exception cref="DiskException">Any part of them may be on the disk.</exception>
    public void Write(IReadOnlyList<LogWrite> writes)
    {
        _plan.Begin(Places);
        for (var i = 0; i < writes.Count; i++)
        {
            if (writes[i].Reset is { } position)
            {
                WritePlan();
                Reset(position);
                _plan.Begin(Places);
            }

            _plan.Add(writes[i], Places);
        }

        WritePlan();
        _plan.Begin(Places);
    }

    /// <summary>
    /// Records that the last write is on the disk. Each write proves the previous one, so a mark is needed only when none follows. The
    /// write is reported first.
    /// </summary>
    /// <exception cref="DiskException">The mark cannot be written.</exception>
    public void Mark()
    {
        if (_unmarked is { } mark)
        {
            _unmarked = null;
            _terms.Note(mark);
        }
    }

    /// <summary>Removes segments that have nothing above an index.</summary>
    /// <exception cref="DiskException">The removal failed. The segments may still exist.</exception>
    public void Compact(long index)
    {
        var (count, position) = _segments.Below(index);
        if (count > 0)
        {
            // Readers stop finding the entries before their files go.
            Places.Compact(position);
            _segments.Delete(count);
        }
    }

    public void Dispose()
    {
        _segments.Dispose();
        _terms.Dispose();
    }

    /// <summary>
    /// The hard state comes first, so that an entry is never on the disk before its term. The position to reach, though, is cleared only
    /// after the entries that reach it are on the disk.
    /// </summary>
    private void WritePlan()
    {
        if (_plan.HardState is { } state)
        {
            Write(state with { MustReach = HardState.MustReach });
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
        Places.Reset(position);

        // The deleted segments were the proof that the log had come this far.
        Mark();
        _segments.DeleteAllButLast();
    }

    private void AppendPlan()
    {
        if (_segments.LastLength is not { } length || length >= _limits.SegmentBytes)
        {
            _segments.Begin(Places.Last, _batch + 1, isReset: false);
        }

        var place = Append(new BatchHeader(_batch + 1, _plan.BodyLength, _plan.Last), _plan.Records);
        for (var i = 0; i < _plan.Records.Count; i++)
        {
            var record = _plan.Records[i];
            if (record.Entry is { } entry)
            {
                Places.Append(place with { Position = entry.Position });
                _entries++;
            }
            else
            {
                Places.Truncate(record.TruncateFrom);
            }

            place = place with { Offset = place.Offset + record.TotalLength };
        }
    }

    private EntryPlace Append(BatchHeader batch, IReadOnlyList<PlannedRecord> records)
    {
        var place = _segments.Append(batch, records);
        _batch = batch.Number;
        _unmarked = new DurableMark(_batch, batch.Last);
        return place;
    }
}
