namespace RedisLib.Connections;

/// <summary>
/// A fixed-size ring buffer of the commands that are waiting for a reply, oldest first. It supports a single producer (serialized by the
/// link's lock) and a single consumer (the reader thread) without further locking.
/// </summary>
internal sealed class PendingQueue
{
    private readonly PendingReply?[] _slots;
    private readonly int _capacity;
    private long _head;
    private long _tail;

    public PendingQueue(int capacity)
    {
        _capacity = capacity;
        _slots = new PendingReply?[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)capacity)];
    }

    /// <summary>Gets the total number of entries that have been added.</summary>
    public long Tail => Volatile.Read(ref _tail);

    /// <summary>Gets the total number of entries that have been removed.</summary>
    public long Head => Volatile.Read(ref _head);

    public bool IsEmpty => Head == Tail;

    public int Count => (int)(Tail - Head);

    public bool IsFull => Count >= _capacity;

    /// <summary>Adds an entry to the end of the queue. The caller must first check that the queue isn't full.</summary>
    public void Add(PendingReply reply)
    {
        this[_tail] = reply;
        Volatile.Write(ref _tail, _tail + 1);
    }

    /// <summary>Returns the oldest entry without removing it, or null if the queue is empty.</summary>
    public PendingReply? Peek() => IsEmpty ? null : this[_head];

    /// <summary>Removes the oldest entry.</summary>
    public void Remove()
    {
        this[_head] = null;
        Volatile.Write(ref _head, _head + 1);
    }

    /// <summary>
    /// Gets the entry with the specified sequence number. If that entry has been removed, the result is null or a newer entry that reuses
    /// its slot.
    /// </summary>
    public PendingReply? this[long index]
    {
        get => _slots[index & (_slots.Length - 1)];
        private set => _slots[index & (_slots.Length - 1)] = value;
    }
}
