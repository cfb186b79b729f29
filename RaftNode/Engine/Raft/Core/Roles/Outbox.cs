using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Collects the effects, and holds each message back until the state that it depends on is on disk.</summary>
/// <remarks>
/// Writes have rising numbers and reach the disk in order. A held message waits for the latest write, which may be more than it needs. That
/// seldom takes longer, since many writes share one sync.
/// </remarks>
internal sealed class Outbox
{
    private readonly Queue<(long Write, RaftMessage Message)> _held = new();
    private readonly Queue<(long Write, long LastIndex)> _underWay = new();
    private RaftEffects _filling = new();
    private RaftEffects _taken = new();
    private long _lastTaken;
    private long _persisted;

    /// <summary>The effects that are being collected.</summary>
    public RaftEffects Filling => _filling;

    /// <summary>The index up to which the log, as it is now, is on disk.</summary>
    public long PersistedIndex { get; private set; }

    /// <summary>The write that has all that was changed so far.</summary>
    public long LastWrite => _filling.Write > 0 ? _filling.Write : _lastTaken;

    /// <summary>The log was read from disk.</summary>
    public void Recover(long lastIndex) => PersistedIndex = lastIndex;

    public void Send(RaftMessage message) => _filling.Messages.Add(message);

    /// <summary>Sends it as soon as everything that was changed up to now is on disk.</summary>
    public void SendWhenPersisted(RaftMessage message)
    {
        if (IsPersisted(LastWrite))
        {
            Send(message);
        }
        else
        {
            _held.Enqueue((LastWrite, message));
        }
    }

    public bool IsPersisted(long write) => write <= _persisted;

    public void Save(HardState state)
    {
        BeginWrite();
        _filling.HardState = state;
    }

    public void Append(LogEntry entry)
    {
        BeginWrite();
        _filling.Entries.Add(entry);
    }

    public void TruncateFrom(long index)
    {
        BeginWrite();
        _filling.TruncateFrom = Math.Min(_filling.TruncateFrom ?? index, index);
        _filling.Entries.RemoveAll(entry => entry.Index >= index);
        NothingPersistedFrom(index);
    }

    /// <summary>The log begins anew after a snapshot.</summary>
    public void Reset(LogPosition position)
    {
        BeginWrite();
        _filling.Reset = position;
        _filling.TruncateFrom = null;
        _filling.Entries.Clear();
        NothingPersistedFrom(0);
    }

    /// <summary>Skips the entries up to an index, since a snapshot contains their effect.</summary>
    public void SkipCommitted(long index) => _filling.Committed.RemoveAll(entry => entry.Index <= index);

    /// <summary>A write and all before it are on disk.</summary>
    public void Persisted(long write)
    {
        Invariant.Holds(write <= _lastTaken, "only what was taken is written");
        _persisted = Math.Max(_persisted, write);
        while (_underWay.TryPeek(out var done) && done.Write <= write)
        {
            PersistedIndex = Math.Max(PersistedIndex, done.LastIndex);
            _underWay.Dequeue();
        }

        while (_held.TryPeek(out var held) && held.Write <= write)
        {
            Send(_held.Dequeue().Message);
        }
    }

    /// <summary>Returns the collected effects.</summary>
    /// <param name="lastIndex">The end of the log.</param>
    public RaftEffects Take(long lastIndex)
    {
        if (_filling.Write > 0)
        {
            _lastTaken = _filling.Write;
            _underWay.Enqueue((_filling.Write, lastIndex));
        }

        (_filling, _taken) = (_taken, _filling);
        _filling.Clear();
        return _taken;
    }

    private void BeginWrite() => _filling.Write = _lastTaken + 1;

    /// <summary>Notes that the entries from an index on have left the log, although pending writes still bring them to disk.</summary>
    private void NothingPersistedFrom(long index)
    {
        PersistedIndex = Math.Min(PersistedIndex, Math.Max(0, index - 1));
        for (var count = _underWay.Count; count > 0; count--)
        {
            var (write, lastIndex) = _underWay.Dequeue();
            _underWay.Enqueue((write, Math.Min(lastIndex, Math.Max(0, index - 1))));
        }
    }
}
