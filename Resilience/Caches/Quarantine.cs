using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace RedisTopologies.Resilience.Caches;

/// <summary>
/// Keeps this instance from reading stale entries after the invalidation queue has overflowed. Until the old entries have expired, it
/// trusts only the keys that it has written again.
/// </summary>
internal sealed class Quarantine(TimeSpan maxEntryLifetime, TimeProvider clock)
{
    /// <summary>The size of the table of rewritten keys, which takes 8 MB. If two keys share a slot, the result is an extra miss.</summary>
    private const int Slots = 1 << 20;

    private readonly object _gate = new();
    private volatile ulong[]? _rewritten;
    private long _generation;
    private long _started;

    /// <summary>A number that changes with each dropped invalidation. It seeds the hashes, so a change also empties the table.</summary>
    public long Generation => Volatile.Read(ref _generation);

    public void Restart()
    {
        lock (_gate)
        {
            Interlocked.Increment(ref _generation);
            _started = clock.GetTimestamp();
            _rewritten ??= new ulong[Slots];
        }
    }

    /// <summary>Records a successful write that began in the specified generation.</summary>
    public void Release(string key, long generation)
    {
        if (_rewritten is { } table)
        {
            var hash = Hash(key, generation);
            table[hash % Slots] = hash;
        }
    }

    public bool Covers(string key)
    {
        if (_rewritten is null)
        {
            return false;
        }

        lock (_gate)
        {
            var hash = Hash(key, _generation);
            _rewritten = clock.GetElapsedTime(_started) < maxEntryLifetime ? _rewritten : null;
            return _rewritten is { } table && table[hash % Slots] != hash;
        }
    }

    private static ulong Hash(string key, long generation) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(key.AsSpan()), generation);
}
