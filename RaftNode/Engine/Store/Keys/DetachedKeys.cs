using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>Holds the keys of a flushed database until their memory is freed.</summary>
internal sealed class DetachedKeys : IStoredObject
{
    private readonly HashIndex<EntryLayout> _entries;
    private readonly ObjectStore _objects;

    /// <summary>
    /// Takes ownership of the keys. If a snapshot is in progress, the values that it still needs are transferred to it immediately, because
    /// the snapshot can't be queried later when the keys are freed.
    /// </summary>
    public DetachedKeys(HashIndex<EntryLayout> entries, StoreState state)
    {
        _entries = entries;
        _objects = state.Objects;
        if (state.Snapshot is { } snapshot)
        {
            ForEach(entry => TransferToSnapshot(snapshot, entry));
        }
    }

    /// <summary>
    /// Gets the estimated number of allocations to free, which is <see cref="int.MaxValue"/> unless there are no keys. An exact count would
    /// require visiting every key, and any key can hold a large value.
    /// </summary>
    public int AllocationCount => _entries.Count == 0 ? 0 : int.MaxValue;

    public long GetMemoryUsage(long samples) => EstimateBytes(_entries, _objects, samples);

    /// <summary>Estimates the memory used by the keys and their values, in bytes, by sampling.</summary>
    public static long EstimateBytes(HashIndex<EntryLayout> entries, ObjectStore objects, long samples)
    {
        var sampled = new List<Address>();
        for (var cursor = entries.Scan(0, sampled); cursor != 0 && sampled.Count < samples;)
        {
            cursor = entries.Scan(cursor, sampled);
        }

        return sampled.Count == 0
            ? 0
            : (long)(sampled.Average(block => Keyspace.GetMemoryUsage(new Entry(block), objects, samples)) * entries.Count);
    }

    public void Free()
    {
        ForEach(entry =>
        {
            entry.FreeValueBlock();
            if (entry.IsObject)
            {
                _objects.Release(entry.ObjectNumber).Free();
            }

            entry.Free();
        });
        _entries.Free();
    }

    /// <summary>Transfers ownership of an entry's value to the snapshot if the snapshot hasn't finished writing that value.</summary>
    /// <remarks>This can happen when the snapshot started writing the value before its key was moved to this database.</remarks>
    private void TransferToSnapshot(ISnapshot snapshot, Entry entry)
    {
        if (entry.IsObject && snapshot.TryRetain(_objects[entry.ObjectNumber]))
        {
            _objects.Remove(entry.ObjectNumber);
            entry.SetEncoding(DataType.String, DataEncoding.Integer);
        }
    }

    private void ForEach(Action<Entry> action) => Blocks.ForEach(_entries.Scan, block => action(new Entry(block)));
}
