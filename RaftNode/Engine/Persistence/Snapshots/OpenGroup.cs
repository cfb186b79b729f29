using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// The pending entries of a group of a stream, which are written little by little while consumers get and acknowledge others.
/// </summary>
/// <remarks>
/// A walk in the order of the ids writes each entry to the list of the group, and its id to that of its consumer. One that is about to
/// change or go before the walk comes to it is written at once. It is passed over then, as is one that came meanwhile.
/// </remarks>
internal sealed class OpenGroup : IPendingWatcher
{
    private readonly StreamGroup _group;
    private readonly SnapshotSection _entries;
    private readonly IReadOnlyDictionary<int, SnapshotSection> _ids;
    private readonly int _entriesAtOnce;
    private readonly IStoreObserver _observer;
    private readonly HashSet<Address> _passed = [];
    private StreamId _next;
    private int _left;
    private bool _isKept;

    /// <summary>Begins.</summary>
    /// <param name="group">Has pending entries.</param>
    /// <param name="entries">Takes these, and nothing else.</param>
    /// <param name="ids">Take the ids of those that are pending for a consumer, by the consumer's number, and nothing else.</param>
    /// <param name="entriesAtOnce">The number of entries that a step writes.</param>
    /// <param name="observer">Receives the group at the end, if it has no other owner.</param>
    public OpenGroup(
        StreamGroup group,
        SnapshotSection entries,
        IReadOnlyDictionary<int, SnapshotSection> ids,
        int entriesAtOnce,
        IStoreObserver observer)
    {
        (_group, _entries, _ids, _entriesAtOnce, _observer) = (group, entries, ids, entriesAtOnce, observer);
        _left = group.Pending.Count;
        group.Watcher = this;
    }

    /// <summary>Writes some more. Answers false when all is written.</summary>
    public bool Step()
    {
        var cursor = _group.Pending.From(_next);
        for (var i = 0; i < _entriesAtOnce && !cursor.IsEnd; i++)
        {
            if (!_passed.Remove(cursor.Block))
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

        if (_left != 0)
        {
            throw new InvalidOperationException($"A snapshot has written {_left} pending entries too few: this is a defect of the server.");
        }

        _entries.Complete();
        foreach (var section in _ids.Values)
        {
            section.Complete();
        }

        return false;
    }

    /// <summary>Lets the group go, whether all is written or not.</summary>
    public void Close()
    {
        _group.Watcher = null;
        if (_isKept)
        {
            _observer.Discarded(_group);
        }
    }

    public void Leaving(PendingEntry entry)
    {
        if (entry.Id >= _next && !_passed.Remove(entry.Block))
        {
            Write(entry);
        }
    }

    public void Entered(PendingEntry entry)
    {
        if (entry.Id >= _next)
        {
            _passed.Add(entry.Block);
        }
    }

    public bool KeepsGroup() => _isKept = true;

    private void Write(PendingEntry entry)
    {
        _left--;
        StreamDescription.WritePending(_entries.Writer, entry);
        _entries.Cut();
        if (!entry.IsReleased)
        {
            var ids = _ids[entry.Owner];
            ids.Writer.Write(entry.IdBytes);
            ids.Cut();
        }
    }
}
