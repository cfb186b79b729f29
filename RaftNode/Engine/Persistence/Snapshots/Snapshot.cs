using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Writes a point-in-time snapshot of the dataset in small steps, so that commands can run between the steps.</summary>
/// <remarks>
/// The snapshot scans all keys. An entry that the scan hasn't reached yet is written immediately before it is modified or deleted. Large
/// values are written incrementally instead. Each entry records the epoch of the last snapshot that included it, so no entry is written
/// twice.
/// </remarks>
internal sealed class Snapshot : ISnapshot
{
    /// <summary>
    /// The number of consecutive snapshots that can be aborted before the one-byte epoch stored in each entry wraps around.
    /// </summary>
    private const int MaxAbortedEpochs = byte.MaxValue - 1;

    private readonly StoreState _state;
    private readonly SnapshotLimits _limits;
    private readonly SnapshotSections _output;
    private readonly Queue<DatabaseScan> _scans = new();
    private readonly Queue<IIncrementalWriter> _open = new();

    // Maps each value that is being written incrementally to its size in bytes if the snapshot is its only owner, or to 0 otherwise.
    private readonly Dictionary<IStoredValue, long> _retainedBytes = [];

    /// <summary>Starts a snapshot of the current data.</summary>
    /// <param name="state">The store state, which must not have a snapshot in progress.</param>
    /// <param name="databases">The databases to write.</param>
    /// <param name="settings">The RDB settings.</param>
    /// <param name="limits">The limits on the work done in one step.</param>
    /// <param name="auxiliary">The auxiliary fields to write to the file.</param>
    /// <param name="rent">A callback that returns an empty buffer.</param>
    /// <param name="hasScripts">Whether to include the Raft group's loaded scripts.</param>
    /// <param name="version">The RDB version, or <see langword="null"/> to use the oldest version that can represent the data.</param>
    public Snapshot(
        StoreState state,
        IReadOnlyList<Keyspace> databases,
        RdbSettings settings,
        SnapshotLimits limits,
        IEnumerable<(string Name, string Value)> auxiliary,
        Func<RdbBuffer> rent,
        bool hasScripts = true,
        int? version = null)
    {
        if (state.Snapshot is not null)
        {
            throw new InvalidOperationException("Internal error: a snapshot was started while another snapshot was in progress.");
        }

        _state = state;
        _limits = limits;
        _output = new SnapshotSections(rent, settings.Compresses, state, limits.ChunkBytes, version ?? RdbFormat.LatestRedisVersion);
        BeginEpoch(databases);
        _output.Entries.File.WriteHeader(auxiliary, databases, hasScripts, version);
        foreach (var database in databases.Where(database => database.Count > 0))
        {
            _scans.Enqueue(new DatabaseScan(database.Keys, database.Number));
        }

        state.Snapshot = this;
    }

    /// <summary>Gets the number of keys that have been written or are being written.</summary>
    public long WrittenKeys { get; private set; }

    public long RetainedBytes { get; private set; }

    public bool IsDone { get; private set; }

    /// <summary>Performs one step of the snapshot, writing either a few entries or part of a large value.</summary>
    public void Step()
    {
        if (_open.TryPeek(out var open))
        {
            if (!open.Step())
            {
                open.Section.Complete();
                Close(_open.Dequeue());
            }
        }
        else if (!_scans.TryPeek(out var scan))
        {
            Finish();
        }
        else if (!scan.IsDone)
        {
            Visit(scan);
        }
        else
        {
            Release(_scans.Dequeue());
        }
    }

    /// <summary>Gets the next chunk of the RDB file, if one is ready.</summary>
    public bool TryTake(out RdbBuffer chunk) => _output.TryTake(out chunk);

    /// <summary>Aborts the snapshot. Any output produced so far must be discarded.</summary>
    public void Abort()
    {
        _state.Snapshot = null;
        while (_open.TryDequeue(out var open))
        {
            Close(open);
        }

        while (_scans.TryDequeue(out var scan))
        {
            Release(scan);
        }
    }

    public void BeforeChange(HashIndex<EntryLayout> keys, Entry entry)
    {
        var scan = _scans.FirstOrDefault(scan => scan.Keys == keys)
            ?? throw new InvalidOperationException("Internal error: an entry that the snapshot scan missed is being modified.");
        Write(scan.Number, entry);
    }

    public bool TryRetain(HashIndex<EntryLayout> keys)
    {
        var scan = _scans.FirstOrDefault(scan => scan.Keys == keys);
        if (scan is not null)
        {
            scan.RetainedBytes = Math.Max(1, DetachedKeys.EstimateBytes(keys, _state.Objects, IStoredObject.QuickSampleCount));
            RetainedBytes += scan.RetainedBytes;
        }

        return scan is not null;
    }

    public bool TryRetain(IStoredValue value)
    {
        var isOpen = _retainedBytes.ContainsKey(value);
        if (isOpen)
        {
            var bytes = Math.Max(1, value.GetMemoryUsage(IStoredObject.QuickSampleCount));
            _retainedBytes[value] = bytes;
            RetainedBytes += bytes;
        }

        return isOpen;
    }

    /// <summary>
    /// Starts a new snapshot epoch. After many aborted snapshots, some entries could still hold the next epoch number, so all entries are
    /// first reset to the current epoch.
    /// </summary>
    private void BeginEpoch(IReadOnlyList<Keyspace> databases)
    {
        if (_state.AbandonedEpochs == MaxAbortedEpochs)
        {
            foreach (var database in databases)
            {
                Blocks.ForEach(database.Scan, block => new Entry(block).Epoch = _state.Epoch);
            }

            _state.AbandonedEpochs = 0;
        }

        _state.Epoch++;
        _state.AbandonedEpochs++;
    }

    private void Visit(DatabaseScan scan)
    {
        foreach (var block in scan.Next())
        {
            var entry = new Entry(block);
            if (entry.Epoch != _state.Epoch)
            {
                Write(scan.Number, entry);
                entry.Epoch = _state.Epoch;
            }
        }
    }

    private void Write(int database, Entry entry)
    {
        WrittenKeys++;
        if (entry.IsObject && IsLarge(_state.Objects[entry.ObjectNumber]))
        {
            Open(database, entry, _state.Objects[entry.ObjectNumber]);
        }
        else if (entry.Encoding == DataEncoding.Raw && entry.ValueLength > _limits.StringBytesPerStep)
        {
            Open(database, entry);
        }
        else
        {
            _output.Entries.File.WriteEntry(database, entry);
        }
    }

    /// <summary>
    /// Determines whether a value is too large to write in one step. A value with few elements is measured in full, because individual
    /// elements can be large.
    /// </summary>
    private bool IsLarge(IStoredValue value) =>
        value.AllocationCount > (value is Quicklist ? _limits.NodesPerStep : _limits.ElementsPerStep)
            || value.GetMemoryUsage(samples: value.AllocationCount) > _limits.BytesPerStep;

    private void Open(int database, Entry entry, IStoredValue value)
    {
        var section = _output.Open();
        section.File.WriteKey(database, entry);
        _open.Enqueue(value switch
        {
            Quicklist list => new IncrementalListWriter(section, list),
            StreamValue stream => new IncrementalStreamWriter(section, stream, _output.Open, _limits.ElementsPerStep, _state.Observer),
            _ => new IncrementalTableWriter(section, (ITableDescriptor)TypeTable.Get(entry), (IStoredTable)value),
        });
        _retainedBytes.Add(value, 0);
    }

    private void Open(int database, Entry entry)
    {
        var section = _output.Open();
        section.File.WriteKey(database, entry);
        _open.Enqueue(new IncrementalStringWriter(section, entry, _limits.ChunkBytes, _state.OpenStrings));
    }

    private void Close(IIncrementalWriter open)
    {
        open.Close();
        if (open.Value is { } value && _retainedBytes.Remove(value, out var bytes) && bytes > 0)
        {
            RetainedBytes -= bytes;
            _state.Observer.Discarded(value);
        }
    }

    private void Release(DatabaseScan scan)
    {
        if (scan.RetainedBytes > 0)
        {
            RetainedBytes -= scan.RetainedBytes;
            _state.Observer.Discarded(new DetachedKeys(scan.Keys, _state));
        }
    }

    private void Finish()
    {
        _output.Entries.File.WriteEnd();
        _output.Complete();
        _state.Snapshot = null;
        _state.AbandonedEpochs = 0;
        IsDone = true;
    }
}
