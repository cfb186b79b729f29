using RedisLib.Routing;

namespace RedisLib.Modes.Raft;

/// <summary>Numbers the writes of a connection, and knows up to which one all are over. Safe for concurrent use.</summary>
/// <param name="session">The connection's number for itself, chosen at random from more than there will ever be connections.</param>
internal sealed class WriteNumbers(long session)
{
    /// <summary>
    /// The distance by which the numbers may run ahead of the oldest write that is not over. The servers keep every reply from there on,
    /// and refuse more than four times as many.
    /// </summary>
    public const int MaxAhead = 4096;

    private readonly Lock _lock = new();
    private readonly ChangeSignal _room = new();
    private readonly bool[] _isOver = new bool[MaxAhead];
    private long _last;
    private long _acknowledged;

    /// <summary>Completes when there may be room again. Take it before <see cref="TryTake"/>, so that none is missed.</summary>
    public Task Room => _room.Next;

    /// <summary>Takes the next number. It is to be given back with <see cref="End"/>.</summary>
    /// <returns>False while the oldest write that is not over is too far behind.</returns>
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

    /// <summary>Ends a write that has its reply or was given up.</summary>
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
