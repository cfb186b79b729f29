using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Tracks a snapshot's progress as it scans the keys of one database.</summary>
/// <param name="keys">The key index to scan, which may since have been swapped to another database or flushed.</param>
/// <param name="number">The number of the database that owned the keys when the snapshot started.</param>
internal sealed class DatabaseScan(HashIndex<EntryLayout> keys, int number)
{
    private readonly List<Address> _visited = [];
    private ulong _cursor;

    public HashIndex<EntryLayout> Keys { get; } = keys;

    public int Number { get; } = number;

    /// <summary>Gets a value indicating whether all keys have been scanned.</summary>
    public bool IsDone { get; private set; }

    /// <summary>
    /// Gets or sets the memory, in bytes, that the snapshot retains for these keys after the database is flushed. The value is 0 until
    /// then.
    /// </summary>
    public long RetainedBytes { get; set; }

    /// <summary>Returns the next batch of keys. As with SCAN, a key may be returned more than once.</summary>
    public List<Address> Next()
    {
        _visited.Clear();
        _cursor = Keys.Scan(_cursor, _visited);
        IsDone = _cursor == 0;
        return _visited;
    }
}
