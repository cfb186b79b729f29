namespace RaftNode.Store.Keys;

/// <summary>Which keys make room for others when memory is short. Names and meanings are those of redis.conf.</summary>
internal enum EvictionPolicy
{
    /// <summary>None do: commands that need more memory are refused.</summary>
    NoEviction,
    VolatileLru,
    VolatileLfu,
    VolatileRandom,
    VolatileTtl,
    AllKeysLru,
    AllKeysLfu,
    AllKeysRandom,
}

/// <summary>
/// The choice of the keys that make room for others, and what is kept of their use for that. Names, defaults and meanings are those of
/// redis.conf.
/// </summary>
internal sealed class EvictionSettings
{
    /// <summary>Which keys go (<c>maxmemory-policy</c>).</summary>
    public EvictionPolicy Policy
    {
        get;
        set
        {
            field = value;
            IsByFrequency = value is EvictionPolicy.VolatileLfu or EvictionPolicy.AllKeysLfu;
            IsByIdleTime = value is EvictionPolicy.VolatileLru or EvictionPolicy.AllKeysLru;
            TakesExpiringOnly = value is >= EvictionPolicy.VolatileLru and <= EvictionPolicy.VolatileTtl;
        }
    }

    /// <summary>The number of keys of a database that are looked at for each one that goes, about (<c>maxmemory-samples</c>).</summary>
    public int Samples { get; set; } = 5;

    /// <summary>
    /// The slowness with which the frequency of a key grows: the higher, the more uses the highest one stands for (<c>lfu-log-factor</c>).
    /// </summary>
    public int LogFactor { get; set; } = 10;

    /// <summary>After so many minutes without a use the frequency of a key is one less; 0 for never (<c>lfu-decay-time</c>).</summary>
    public int DecayMinutes { get; set; } = 1;

    /// <summary>Whether the least frequently used keys are evicted first.</summary>
    public bool IsByFrequency { get; private set; }

    /// <summary>Whether the least recently used keys are evicted first.</summary>
    public bool IsByIdleTime { get; private set; }

    /// <summary>Whether only keys go that expire some time.</summary>
    public bool TakesExpiringOnly { get; private set; }
}
