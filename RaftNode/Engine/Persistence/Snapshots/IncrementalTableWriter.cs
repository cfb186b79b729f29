using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Incrementally writes a hash, set, or sorted set to a snapshot while the value is being modified.</summary>
/// <remarks>
/// A cursor scans the hash table, and an element's hash code determines whether the cursor has passed it. An element that is about to be
/// modified or removed before the cursor reaches it is written immediately. The scan skips such elements, as well as elements added after
/// the snapshot started.
/// </remarks>
internal sealed class IncrementalTableWriter : IIncrementalWriter, IIndexWatcher
{
    private readonly ITableDescriptor _type;
    private readonly IStoredTable _table;
    private readonly bool _hasTimes;
    private readonly HashSet<Address> _skipped = [];
    private readonly List<Address> _visited = [];
    private ulong _cursor;
    private int _remaining;

    public IncrementalTableWriter(SnapshotSection section, ITableDescriptor type, IStoredTable table)
    {
        Section = section;
        _type = type;
        _table = table;
        _remaining = table.AllocationCount;
        _hasTimes = type.BeginTable(section.Writer, table);
        table.Watcher = this;
    }

    public SnapshotSection Section { get; }

    public IStoredValue? Value => _table;

    public bool Step()
    {
        _visited.Clear();
        _cursor = _table.ScanOnce(_cursor, _visited);
        foreach (var block in _visited)
        {
            if (!_skipped.Remove(block))
            {
                Write(block);
            }
        }

        if (_cursor != 0)
        {
            return true;
        }

        return _remaining == 0
            ? false
            : throw new InvalidOperationException($"Internal error: the snapshot missed {_remaining} elements of a collection.");
    }

    public void Close() => _table.Watcher = null;

    public void OnRemoving(Address block, ulong hash)
    {
        if (!HasPassed(hash) && !_skipped.Remove(block))
        {
            Write(block);
        }
    }

    public void OnAdded(Address block, ulong hash)
    {
        if (!HasPassed(hash))
        {
            _skipped.Add(block);
        }
    }

    private bool HasPassed(ulong hash) => ScanCursor.HasPassed(_cursor, hash);

    private void Write(Address block)
    {
        _remaining--;
        _type.WriteElement(Section.Writer, _table, block, _hasTimes);
        Section.FlushIfFull();
    }
}
