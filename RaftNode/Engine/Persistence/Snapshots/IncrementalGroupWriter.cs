using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// Incrementally writes the pending entries of a stream consumer group to a snapshot while consumers continue to read and acknowledge
/// entries.
/// </summary>
/// <remarks>
/// The entries are scanned in ID order. Each entry is written to the group's list, and its ID is written to its consumer's list. An entry
/// that is about to be modified or removed before the scan reaches it is written immediately. The scan skips such entries, as well as
/// entries added after the snapshot started.
/// </remarks>
internal sealed class IncrementalGroupWriter : IPendingWatcher
{
    private readonly StreamGroup _group;
    private readonly SnapshotSection _entries;
    private readonly IReadOnlyDictionary<int, SnapshotSection> _ids;
    private readonly int _entriesPerStep;
    private readonly IStoreObserver _observer;
    private readonly HashSet<Address> _skipped = [];
    private StreamId _next;
    private int _remaining;
    private bool _isRetained;

    /// <summary>Starts writing the pending entries of a consumer group.</summary>
    /// <param name="group">The consumer group, which must have pending entries.</param>
    /// <param name="entries">The section reserved for the group's pending entries.</param>
    /// <param name="ids">The sections reserved for each consumer's pending IDs, keyed by consumer number.</param>
    /// <param name="entriesPerStep">The maximum number of entries to write per step.</param>
    /// <param name="observer">The observer that frees the group afterward if the snapshot is its last owner.</param>
    public IncrementalGroupWriter(
        StreamGroup group,
        SnapshotSection entries,
        IReadOnlyDictionary<int, SnapshotSection> ids,
        int entriesPerStep,
        IStoreObserver observer)
    {
        (_group, _entries, _ids, _entriesPerStep, _observer) = (group, entries, ids, entriesPerStep, observer);
        _remaining = group.Pending.Count;
        group.Watcher = this;
    }

    /// <summary>Writes the next batch of pending entries. Returns <see langword="false"/> when all entries have been written.</summary>
    public bool Step()
    {
        var cursor = _group.Pending.From(_next);
        for (var i = 0; i < _entriesPerStep && !cursor.IsEnd; i++)
        {
            if (!_skipped.Remove(cursor.Block))
            {
                Write(new PendingEntry(cursor.Block));
            }

            cursor.MoveNext();
        }

        if (!cursor.IsEnd)
        {
            _next = new PendingEntry(cursor.Block).Id;
            return true;
        }

        if (_remaining != 0)
        {
            throw new InvalidOperationException($"Internal error: the snapshot missed {_remaining} pending entries of a consumer group.");
        }

        _entries.Complete();
        foreach (var section in _ids.Values)
        {
            section.Complete();
        }

        return false;
    }

    /// <summary>Releases the consumer group, even if it has not been completely written.</summary>
    public void Close()
    {
        _group.Watcher = null;
        if (_isRetained)
        {
            _observer.Discarded(_group);
        }
    }

    public void OnRemoving(PendingEntry entry)
    {
        if (entry.Id >= _next && !_skipped.Remove(entry.Block))
        {
            Write(entry);
        }
    }

    public void OnAdded(PendingEntry entry)
    {
        if (entry.Id >= _next)
        {
            _skipped.Add(entry.Block);
        }
    }

    public bool TryRetainGroup() => _isRetained = true;

    private void Write(PendingEntry entry)
    {
        _remaining--;
        StreamDescriptor.WritePending(_entries.Writer, entry);
        _entries.FlushIfFull();
        if (!entry.IsReleased)
        {
            var ids = _ids[entry.Owner];
            ids.Writer.Write(entry.IdBytes);
            ids.FlushIfFull();
        }
    }
}
