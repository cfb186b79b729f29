using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using RedisLib.Telemetry;

namespace RedisLib.NearCaching;

/// <summary>
/// Publishes near cache metrics. It uses observable instruments, because recording a measurement on each read would cost more than the
/// cache hit itself.
/// </summary>
internal static class NearCacheMetrics
{
    private const string Prefix = "redis.client.near_cache.";

    private static readonly ConcurrentDictionary<NearCache, bool> Caches = new();

    static NearCacheMetrics()
    {
        var meter = RedisTelemetry.Meter;
        meter.CreateObservableCounter(Prefix + "hits", Sum(cache => cache.Hits), "{read}", "Reads served from the near cache.");
        meter.CreateObservableCounter(Prefix + "misses", Sum(cache => cache.Misses), "{read}", "Reads sent to a server.");
        meter.CreateObservableCounter(Prefix + "invalidations", Sum(cache => cache.Invalidations), "{entry}", "Entries invalidated.");
        meter.CreateObservableCounter(Prefix + "evictions", Sum(cache => cache.Evictions), "{entry}", "Entries evicted to free space.");
        meter.CreateObservableUpDownCounter(Prefix + "entries", Sum(cache => cache.Entries), "{entry}", "Keys in the near cache.");
        meter.CreateObservableUpDownCounter(Prefix + "size", Sum(cache => cache.Bytes), "By", "Memory used by cached entries.");
    }

    public static void Register(NearCache cache) => Caches[cache] = true;

    public static void Unregister(NearCache cache) => Caches.TryRemove(cache, out _);

    private static Func<IEnumerable<Measurement<long>>> Sum(Func<NearCacheStatistics, long> selector) => () => Caches.Keys
        .GroupBy(cache => cache.Name, cache => selector(cache.Statistics), StringComparer.Ordinal)
        .Select(topology => new Measurement<long>(topology.Sum(), new KeyValuePair<string, object?>(Attributes.Topology, topology.Key)));
}
