using System.Collections.Concurrent;

namespace RaftNode.Store.Keys;

/// <summary>Holds the large values of all databases. Entries refer to these values by number.</summary>
/// <remarks>
/// This class must be used from the event loop, except for <see cref="Release"/>, which the background free thread can call.
/// </remarks>
internal sealed class ObjectStore
{
    private readonly Stack<int> _free = new();
    private readonly ConcurrentQueue<int> _released = new();
    private IStoredValue?[] _objects = new IStoredValue?[16];
    private int _count;

    public long Add(IStoredValue value)
    {
        if (!_free.TryPop(out var number) && !_released.TryDequeue(out number))
        {
            if (_count == _objects.Length)
            {
                Array.Resize(ref _objects, _count * 2);
            }

            number = _count++;
        }

        _objects[number] = value;
        return number;
    }

    public IStoredValue this[long number] => GetValue(_objects, number);

    /// <summary>Removes a value from the store and returns it. The caller is responsible for freeing the value.</summary>
    public IStoredValue Remove(long number)
    {
        var value = this[number];
        _objects[number] = null;
        _free.Push((int)number);
        return value;
    }

    /// <summary>
    /// Removes a value like <see cref="Remove"/>, but can be called from any thread. The value's entry must no longer be in a database.
    /// </summary>
    public IStoredValue Release(long number)
    {
        // If the array is being resized concurrently, the new array may keep a stale reference until the number is reused.
        // That is harmless, because the number can't be reused before it is enqueued below.
        var objects = _objects;
        var value = GetValue(objects, number);
        objects[number] = null;
        _released.Enqueue((int)number);
        return value;
    }

    private static IStoredValue GetValue(IStoredValue?[] objects, long number) =>
        objects[number]
        ?? throw new InvalidOperationException("An entry refers to a value that has already been removed. This is a bug in the store.");
}
