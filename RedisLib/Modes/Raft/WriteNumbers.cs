using RedisLib.Routing;

namespace RedisLib.Modes.Raft;

/// <summary>Assigns sequence numbers to a connection's writes and tracks which writes have completed. This class is thread-safe.</summary>
/// <param name="session">The connection's session ID, chosen at random from a range large enough to avoid collisions.</param>
internal sealed class WriteNumbers(long session)
{
    /// <summary>
    /// The maximum distance between the newest sequence number and the oldest outstanding write. The servers store every reply in this
    /// window and reject a window that is more than four times as large.
    /// </summary>
    public const int MaxAhead = 4096;

    private readonly Lock _lock = new();
    private readonly ChangeSignal _room = new();
    private readonly bool[] _isOver = new bool[MaxAhead];
    private long _last;
    private long _acknowledged;

    /// <summary>
    /// Gets a task that completes when a sequence number may be available again. To avoid missing the signal, read this property before
    /// calling <see cref="TryTake"/>.
    /// </summary>
    public Task Room => _room.Next;

    /// <summary>Attempts to allocate the next sequence number. The caller must release it with <see cref="End"/>.</summary>
    /// <returns><see langword="false"/> if the window of outstanding writes is full.</returns>
    public bool TryTake(out WriteNumber number)
    {
        lock (_lock)
        {
            if (_last - _acknowledged >= MaxAhead)
            {
                number = default;
                return false;
            }

            number = new WriteNumber(session, ++_last, _acknowledged);
            _isOver[number.Sequence % MaxAhead] = false;
            return true;
        }
    }

    /// <summary>Marks a write as completed after it has received its reply or been abandoned.</summary>
    public void End(WriteNumber number)
    {
        var wasFull = false;
        lock (_lock)
        {
            wasFull = _last - _acknowledged >= MaxAhead;
            _isOver[number.Sequence % MaxAhead] = true;
            while (_acknowledged < _last && _isOver[(_acknowledged + 1) % MaxAhead])
            {
                _acknowledged++;
            }

            wasFull &= _last - _acknowledged < MaxAhead;
        }

        if (wasFull)
        {
            _room.Set();
        }
    }
}
