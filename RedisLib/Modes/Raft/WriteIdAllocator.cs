using RedisLib.Routing;

namespace RedisLib.Modes.Raft;

/// <summary>Assigns sequence numbers to a connection's writes and tracks which writes have completed. This class is thread-safe.</summary>
/// <param name="session">The connection's session ID, chosen at random from a range large enough to avoid collisions.</param>
internal sealed class WriteIdAllocator(long session)
{
    /// <summary>
    /// The maximum distance between the newest sequence number and the oldest outstanding write. The servers store every reply in this
    /// window until the client acknowledges it.
    /// </summary>
    public const int MaxOutstanding = 4096;

    private readonly Lock _lock = new();
    private readonly ChangeSignal _spaceAvailable = new();
    private readonly bool[] _isCompleted = new bool[MaxOutstanding];
    private long _last;
    private long _acknowledged;

    /// <summary>
    /// Gets a task that completes when a sequence number may be available again. To avoid missing the signal, read this property before
    /// calling <see cref="TryAllocate"/>.
    /// </summary>
    public Task SpaceAvailable => _spaceAvailable.Next;

    /// <summary>Attempts to allocate the next sequence number. The caller must release it with <see cref="Complete"/>.</summary>
    /// <returns><see langword="false"/> if the window of outstanding writes is full.</returns>
    public bool TryAllocate(out WriteId id)
    {
        lock (_lock)
        {
            if (_last - _acknowledged >= MaxOutstanding)
            {
                id = default;
                return false;
            }

            id = new WriteId(session, ++_last, _acknowledged);
            _isCompleted[id.Sequence % MaxOutstanding] = false;
            return true;
        }
    }

    /// <summary>Marks a write as completed after it has received its reply or been abandoned.</summary>
    public void Complete(WriteId id)
    {
        var wasFull = false;
        lock (_lock)
        {
            wasFull = _last - _acknowledged >= MaxOutstanding;
            _isCompleted[id.Sequence % MaxOutstanding] = true;
            while (_acknowledged < _last && _isCompleted[(_acknowledged + 1) % MaxOutstanding])
            {
                _acknowledged++;
            }

            wasFull &= _last - _acknowledged < MaxOutstanding;
        }

        if (wasFull)
        {
            _spaceAvailable.Set();
        }
    }
}
