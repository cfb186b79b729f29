using System.Diagnostics;

namespace RedisTopologies.Resilience.Caches;

/// <summary>What a request found when it last read a key.</summary>
internal enum Miss
{
    /// <summary>The request hasn't missed the key, so its write is an update.</summary>
    None,

    /// <summary>The key was absent or known to be stale.</summary>
    Real,

    /// <summary>Redis was slow or unavailable.</summary>
    Simulated,
}

/// <summary>Distinguishes fills from updates. A fill is a request's first write of a key that it has just missed.</summary>
internal sealed class RecentMisses
{
    /// <summary>The number of misses in a generation. Two generations are kept, which limits the memory that unfilled misses use.</summary>
    private const int GenerationSize = 10_000;

    /// <summary>The lifetime of a generation. It's the least time that a request has to load a value.</summary>
    private const int GenerationMilliseconds = 30_000;

    private readonly object _gate = new();
    private Dictionary<(string Key, string? Trace), (Miss Kind, int Count)> _current = [], _previous = [];
    private long _startedAt = Environment.TickCount64;

    public void Add(string key, Miss kind)
    {
        lock (_gate)
        {
            Expire();
            var id = (key, Activity.Current?.RootId);
            _current[id] = (kind, _current.GetValueOrDefault(id).Count + 1);
        }
    }

    /// <summary>Returns the current request's miss of a key, if any, and forgets it.</summary>
    public Miss Take(string key)
    {
        if (_current.Count + _previous.Count == 0)
        {
            return Miss.None;
        }

        lock (_gate)
        {
            Expire();
            var id = (key, Activity.Current?.RootId);
            var generation = _previous.ContainsKey(id) ? _previous : _current;
            if (generation.Remove(id, out var miss) && miss.Count > 1)
            {
                generation[id] = (miss.Kind, miss.Count - 1);
            }

            return miss.Kind;
        }
    }

    private void Expire()
    {
        var age = Environment.TickCount64 - _startedAt;
        if (age > GenerationMilliseconds || _current.Count >= GenerationSize)
        {
            (_previous, _current, _startedAt) = (age > 2 * GenerationMilliseconds ? [] : _current, [], Environment.TickCount64);
        }
    }
}
