using System.Diagnostics;

namespace RedisTopologies.Resilience.Caches;

/// <summary>A read that returned no value.</summary>
/// <param name="Read">The read, which Redis might not have answered yet.</param>
/// <param name="Fills">The number of writes that count as fills.</param>
internal sealed record Miss(Task Read, int Fills);

/// <summary>Distinguishes fills from updates. A fill is a request's first write of a key that it has just missed.</summary>
/// <remarks>Requests are identified by their trace ID. Callers without one share a record, which counts their misses.</remarks>
internal sealed class RecentMisses
{
    /// <summary>The number of misses in a generation. Two generations are kept, which limits the memory that unfilled misses use.</summary>
    private const int GenerationSize = 10_000;

    /// <summary>The lifetime of a generation. It's the least time that a request has to load a value.</summary>
    private const int GenerationMilliseconds = 30_000;

    private readonly object _gate = new();
    private Dictionary<(string Key, string? Trace), Miss> _current = [], _previous = [];
    private long _startedAt = Environment.TickCount64;

    /// <summary>Records a miss of the current request.</summary>
    public void Add(string key, Task read)
    {
        lock (_gate)
        {
            Expire();
            var id = (key, Trace: Activity.Current?.RootId);
            var earlier = Remove(id);
            _current[id] = new(read, id.Trace is null && earlier is not null ? earlier.Fills + 1 : 1);
        }
    }

    /// <summary>Removes and returns the current request's miss of a key, or returns null if it hasn't missed that key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="all">Whether to remove all misses of the key by callers without a trace, instead of only one.</param>
    public Miss? Take(string key, bool all = false)
    {
        if (_current.Count + _previous.Count == 0)
        {
            return null;
        }

        lock (_gate)
        {
            Expire();
            var id = (key, Activity.Current?.RootId);
            var miss = Remove(id);
            if (miss is { Fills: > 1 } && !all)
            {
                _current[id] = miss with { Fills = miss.Fills - 1 };
            }

            return miss;
        }
    }

    private Miss? Remove((string, string?) id) => _current.Remove(id, out var miss) || _previous.Remove(id, out miss) ? miss : null;

    private void Expire()
    {
        var age = Environment.TickCount64 - _startedAt;
        if (age > GenerationMilliseconds || _current.Count >= GenerationSize)
        {
            (_previous, _current, _startedAt) = (age > 2 * GenerationMilliseconds ? [] : _current, [], Environment.TickCount64);
        }
    }
}
