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
internal sealed class OpenTable : IOpenValue, IIndexWatcher
{
    private readonly ITableDescription _type;
    private readonly IStoredTable _table;
    private readonly bool _hasTimes;
    private readonly HashSet<Address> _passed = [];
    private readonly List<Address> _visited = [];
    private ulong _cursor;
    private int _left;

    public OpenTable(SnapshotSection section, ITableDescription type, IStoredTable table)
    {
        Section = section;
        _type = type;
        _table = table;
        _left = table.Pieces;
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
            if (!_passed.Remove(block))
            {
                Write(block);
            }
        }

        if (_cursor != 0)
        {
            return true;
        }

        return _left == 0
            ? false
            : throw new InvalidOperationException($"Internal error: the snapshot missed {_left} elements of a collection.");
    }

    public void Close() => _table.Watcher = null;

    public void Leaving(Address block, ulong hash)
    {
        if (!HasPassed(hash) && !_passed.Remove(block))
        {
            Write(block);
        }
    }

    public void Entered(Address block, ulong hash)
    {
        if (!HasPassed(hash))
        {
            _passed.Add(block);
        }
    }

    private bool HasPassed(ulong hash) => ScanCursor.HasPassed(_cursor, hash);

    private void Write(Address block)
    {
        _left--;
        _type.WriteElement(Section.Writer, _table, block, _hasTimes);
        Section.Cut();
    }
}
