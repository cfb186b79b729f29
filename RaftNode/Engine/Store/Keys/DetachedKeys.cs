using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>All keys of a database that was cleared, until their memory is given back.</summary>
internal sealed class DetachedKeys : IStoredObject
{
    private readonly HashIndex<EntryLayout> _entries;
    private readonly ObjectStore _objects;

    /// <summary>
    /// Takes the keys over. Only while a snapshot is being taken are they looked at here, since that cannot be asked later.
    /// </summary>
    public DetachedKeys(HashIndex<EntryLayout> entries, StoreState state)
    {
        _entries = entries;
        _objects = state.Objects;
        if (state.Snapshot is { } snapshot)
        {
            ForEach(entry => LeaveTo(snapshot, entry));
        }
    }

    /// <summary>
    /// The number of pieces of memory, taken for the most there can be. To count them would take as long as there are keys, and any of them
    /// may be large.
    /// </summary>
    public int Pieces => _entries.Count == 0 ? 0 : int.MaxValue;

    public long BytesTaken(long samples) => BytesOf(_entries, _objects, samples);

    /// <summary>The memory of keys and their values, in bytes, estimated from samples.</summary>
    public static long BytesOf(HashIndex<EntryLayout> entries, ObjectStore objects, long samples)
    {
        var sampled = new List<Address>();
        for (var cursor = entries.Scan(0, sampled); cursor != 0 && sampled.Count < samples;)
        {
            cursor = entries.Scan(cursor, sampled);
        }

        return sampled.Count == 0
            ? 0
            : (long)(sampled.Average(block => Keyspace.BytesTaken(new Entry(block), objects, samples)) * entries.Count);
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

    /// <summary>
    /// A value that a snapshot has yet to write is the snapshot's to free, and not the entry's any more: one that was moved here has been
    /// begun where it was before.
    /// </summary>
    private void LeaveTo(ISnapshot snapshot, Entry entry)
    {
        if (entry.IsObject && snapshot.Keeps(_objects[entry.ObjectNumber]))
        {
            _objects.Remove(entry.ObjectNumber);
            entry.Become(DataType.String, DataEncoding.Integer);
        }
    }

    private void ForEach(Action<Entry> action) => Blocks.ForEach(_entries.Scan, block => action(new Entry(block)));
}
