namespace RedisTopologies.Resilience;

/// <summary>The options of <c>AddRedisResilience</c>. They're read once, from the <c>RedisResilience</c> configuration section.</summary>
public sealed class RedisResilienceOptions
{
    internal const string SectionName = "RedisResilience";

    /// <summary>
    /// Gets the prefixes of the <c>HybridCache</c> and <c>IDistributedCache</c> keys that are disposable. For these keys, a slow or
    /// unavailable Redis counts as a miss. Name only data that the app can load again. Output caching needs no declaration.
    /// </summary>
    /// <remarks>Prefixes also declare <c>HybridCache</c> tags. They're case-sensitive, and exclude <c>InstanceName</c>.</remarks>
    public IList<string> CacheKeyPrefixes { get; } = [];

    /// <summary>
    /// Gets the caches in which every key is disposable, unless it contains one of the <see cref="StateKeyWords"/>. Specify
    /// <c>HybridCache</c>, <c>IDistributedCache</c>, or the service key of a keyed cache.
    /// </summary>
    public IList<string> DisposableCaches { get; } = [];

    /// <summary>
    /// Gets the words that exempt a key from <see cref="DisposableCaches"/>. They don't apply to keys that match one of the
    /// <see cref="CacheKeyPrefixes"/>.
    /// </summary>
    public IList<string> StateKeyWords { get; } = ["auth", "basket", "cart", "counter", "lock", "session", "ticket", "token"];

    /// <summary>
    /// Gets or sets how long a read or fill of a disposable entry waits while nothing arrives from Redis. The default is 300 milliseconds.
    /// </summary>
    public TimeSpan CacheTimeout { get; set; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Gets or sets how long a connection can be unresponsive before it's replaced. The default is 4.5 seconds.</summary>
    /// <remarks>The effective time is between one and four command timeouts, which is 5 to 20 seconds by default.</remarks>
    public TimeSpan SilenceTimeout { get; set; } = TimeSpan.FromSeconds(4.5);

    /// <summary>
    /// Gets or sets whether direct commands fail immediately once an outage has lasted two seconds, instead of waiting for their timeout.
    /// This includes the commands of locks, job queues, and backplanes. The default is <see langword="false"/>.
    /// </summary>
    public bool FailFast { get; set; }

    /// <summary>
    /// Gets or sets whether a slow or failed removal or update of a disposable entry returns normally instead of throwing. The entry is
    /// invalidated later either way, unless the process exits first. The default is <see langword="false"/>.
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
