using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Collects the effects for the host, and holds back messages until the state that they depend on has been persisted.</summary>
/// <remarks>
/// Writes are numbered and persisted in order. A held message waits for the latest write, even if it only depends on an earlier write. This
/// rarely adds latency, because many writes share one fsync.
/// </remarks>
internal sealed class Outbox
{
    private readonly Queue<(long Write, RaftMessage Message)> _held = new();
    private readonly Queue<(long Write, long LastIndex)> _inFlight = new();
    private RaftEffects _pending = new();
    private RaftEffects _taken = new();
    private long _lastTaken;
    private long _persisted;

    /// <summary>Gets the effects that have been collected but not yet returned to the host.</summary>
    public RaftEffects Pending => _pending;

    /// <summary>Gets the highest index up to which the current log has been persisted.</summary>
    public long PersistedIndex { get; private set; }

    /// <summary>Gets the sequence number of the write that includes the most recent change.</summary>
    public long LastWrite => _pending.Write > 0 ? _pending.Write : _lastTaken;

    /// <summary>Marks the log that was recovered from disk as persisted.</summary>
    public void Recover(long lastIndex) => PersistedIndex = lastIndex;

    public void Send(RaftMessage message) => _pending.Messages.Add(message);

    /// <summary>Sends a message after all changes made so far have been persisted.</summary>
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
        _pending.HardState = state;
    }

    public void Append(LogEntry entry)
    {
        BeginWrite();
        _pending.Entries.Add(entry);
    }

    public void TruncateFrom(long index)
    {
        BeginWrite();
        _pending.TruncateFrom = Math.Min(_pending.TruncateFrom ?? index, index);
        _pending.Entries.RemoveAll(entry => entry.Index >= index);
        InvalidatePersistedFrom(index);
    }

    /// <summary>Queues a write that discards the log and restarts it after the snapshot position.</summary>
    public void Reset(LogPosition position)
    {
        BeginWrite();
        _pending.Reset = position;
        _pending.TruncateFrom = null;
        _pending.Entries.Clear();
        InvalidatePersistedFrom(0);
    }

    /// <summary>
    /// Removes the entries up to the specified index from the list of entries to apply, because a snapshot already includes them.
    /// </summary>
    public void SkipCommitted(long index) => _pending.Committed.RemoveAll(entry => entry.Index <= index);

    /// <summary>
    /// Records that a write and all earlier writes have been persisted, and releases the messages that were waiting for them.
    /// </summary>
    public void ReportPersisted(long write)
    {
        Invariant.Assert(write <= _lastTaken, "a write must be issued before it is reported as persisted");
        _persisted = Math.Max(_persisted, write);
        while (_inFlight.TryPeek(out var done) && done.Write <= write)
        {
            PersistedIndex = Math.Max(PersistedIndex, done.LastIndex);
            _inFlight.Dequeue();
        }

        while (_held.TryPeek(out var held) && held.Write <= write)
        {
            Send(_held.Dequeue().Message);
        }
    }

    /// <summary>Returns the collected effects and starts a new batch.</summary>
    /// <param name="lastIndex">The index of the last log entry.</param>
    public RaftEffects Take(long lastIndex)
    {
        if (_pending.Write > 0)
        {
            _lastTaken = _pending.Write;
            _inFlight.Enqueue((_pending.Write, lastIndex));
        }

        (_pending, _taken) = (_taken, _pending);
        _pending.Clear();
        return _taken;
    }

    private void BeginWrite() => _pending.Write = _lastTaken + 1;

    /// <summary>
    /// Lowers the persisted index after a truncation, and ensures that pending writes of the truncated entries don't raise it again.
    /// </summary>
    private void InvalidatePersistedFrom(long index)
    {
        PersistedIndex = Math.Min(PersistedIndex, Math.Max(0, index - 1));
        for (var count = _inFlight.Count; count > 0; count--)
        {
            var (write, lastIndex) = _inFlight.Dequeue();
            _inFlight.Enqueue((write, Math.Min(lastIndex, Math.Max(0, index - 1))));
        }
    }
}
