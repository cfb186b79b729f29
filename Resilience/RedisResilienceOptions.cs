namespace RedisTopologies.Resilience;

/// <summary>The options of <c>AddRedisResilience</c>. They're read once, from the <c>RedisResilience</c> configuration section.</summary>
public sealed class RedisResilienceOptions
{
    internal const string SectionName = "RedisResilience";

    /// <summary>
    /// Gets the prefixes of the <c>IDistributedCache</c> keys for which a slow or unavailable Redis counts as a miss. Name only data that
    /// the app can load again. Output caching and <c>HybridCache</c> don't need a prefix.
    /// </summary>
    /// <remarks>Prefixes are case-sensitive, and don't include the cache's <c>InstanceName</c>.</remarks>
    public IList<string> CacheKeyPrefixes { get; } = [];

    /// <summary>
    /// Gets the words that mark a key as state that the app can't load again. A <c>HybridCache</c> or <c>IDistributedCache</c> key that
    /// contains one never times out early, and is never deleted. Words in a matching <see cref="CacheKeyPrefixes"/> entry don't count.
    /// </summary>
    public IList<string> StateKeyWords { get; } = ["auth", "basket", "cart", "counter", "lock", "session", "ticket", "token"];

    /// <summary>Gets or sets how long a caller waits for one cache read or write. The default is 300 milliseconds.</summary>
    public TimeSpan CacheTimeout { get; set; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Gets or sets how long a connection can be unresponsive before it's replaced. The default is 4.5 seconds.</summary>
    /// <remarks>The effective time is between one and four command timeouts, which is 5 to 20 seconds by default.</remarks>
    public TimeSpan SilenceTimeout { get; set; } = TimeSpan.FromSeconds(4.5);

    /// <summary>
    /// Gets or sets whether a slow or failed invalidation returns normally instead of throwing. It's replayed either way, unless the
    /// process exits first. The default is <see langword="false"/>.
    /// </summary>
    public bool DeferInvalidations { get; set; }

    /// <summary>Gets or sets how many keys and tags of each cache can wait to be invalidated. The default is 100,000.</summary>
    public int MaxPendingInvalidations { get; set; } = 100_000;

    /// <summary>
    /// Gets or sets the longest time that a cache entry can live. After <see cref="MaxPendingInvalidations"/> is exceeded, older entries
    /// are ignored for this long. The default is one day.
    /// </summary>
    public TimeSpan MaxEntryLifetime { get; set; } = TimeSpan.FromDays(1);

    /// <summary>
    /// Gets or sets whether the app is unhealthy, instead of degraded, while Redis is unavailable. The default is <see langword="false"/>.
    /// </summary>
    public bool RequireRedis { get; set; }
}
