using Microsoft.Extensions.Caching.Memory;

namespace RedisLib.Caching.Hybrid;

/// <summary>The entries whose flags keep them from the servers. They are in the application's memory cache, within its limits.</summary>
internal sealed class PrivateEntries(IMemoryCache memory)
{
    private readonly Lock _lock = new();

    /// <summary>Most applications have no such entries, and save the look-up.</summary>
    private volatile bool _isUsed;

    public Entry? Find(string key) => _isUsed ? memory.Get<Entry>((this, key)) : null;

    /// <summary>Stores an entry, unless one other than the expected has been stored meanwhile.</summary>
    public void Replace(string key, Entry? expected, Entry entry, TimeSpan life)
    {
        lock (_lock)
        {
            if (Find(key) is not { } present || present == expected)
            {
                Set(key, entry, life);
            }
        }
    }

    public void Set(string key, Entry entry, TimeSpan life)
    {
        lock (_lock)
        {
            _isUsed = true;
            if (life > TimeSpan.Zero)
            {
                var options = new MemoryCacheEntryOptions { AbsoluteExpirationRelativeToNow = life, Size = entry.Data.Length };
                options.SlidingExpiration = entry.Sliding > TimeSpan.Zero ? entry.Sliding : null;
                memory.Set((this, key), entry, options);
            }
            else
            {
                Remove(key);
            }
        }
    }

    public void Remove(string key) => memory.Remove((this, key));
}
