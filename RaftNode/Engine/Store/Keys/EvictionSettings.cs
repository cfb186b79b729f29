namespace RaftNode.Store.Keys;

/// <summary>
/// Specifies which keys are evicted when the memory limit is reached. The values match the Redis <c>maxmemory-policy</c> setting.
/// </summary>
internal enum EvictionPolicy
{
    /// <summary>No keys are evicted. Commands that need more memory are rejected.</summary>
    NoEviction,
    VolatileLru,
    VolatileLfu,
    VolatileRandom,
    VolatileTtl,
    AllKeysLru,
    AllKeysLfu,
    AllKeysRandom,
}

/// <summary>Holds the settings for key eviction and access tracking. The defaults and semantics match redis.conf.</summary>
internal sealed class EvictionSettings
{
    /// <summary>Gets or sets the eviction policy (<c>maxmemory-policy</c>).</summary>
    public EvictionPolicy Policy
    {
        get;
        set
        {
            field = value;
            IsLfu = value is EvictionPolicy.VolatileLfu or EvictionPolicy.AllKeysLfu;
            IsLru = value is EvictionPolicy.VolatileLru or EvictionPolicy.AllKeysLru;
            IsVolatileOnly = value is >= EvictionPolicy.VolatileLru and <= EvictionPolicy.VolatileTtl;
        }
    }

    /// <summary>Gets or sets the approximate number of keys to sample per database for each eviction (<c>maxmemory-samples</c>).</summary>
    public int Samples { get; set; } = 5;

    /// <summary>
    /// Gets or sets the logarithmic factor of the LFU counter (<c>lfu-log-factor</c>). With a higher factor, more accesses are needed to
    /// saturate the counter.
    /// </summary>
    public int LogFactor { get; set; } = 10;

    /// <summary>
    /// Gets or sets the number of idle minutes after which a key's LFU counter is decremented (<c>lfu-decay-time</c>). A value of 0
    /// disables decay.
    /// </summary>
    public int DecayMinutes { get; set; } = 1;

    /// <summary>Gets a value indicating whether the least frequently used keys are evicted first.</summary>
    public bool IsLfu { get; private set; }

    /// <summary>Gets a value indicating whether the least recently used keys are evicted first.</summary>
    public bool IsLru { get; private set; }

    /// <summary>Gets a value indicating whether only keys that have a TTL can be evicted.</summary>
    public bool IsVolatileOnly { get; private set; }
}
