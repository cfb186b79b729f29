using System.Diagnostics.Metrics;

namespace RedisTopologies.Resilience;

/// <summary>The package's instruments.</summary>
internal sealed class ResilienceMetrics
{
    public const string MeterName = "RedisTopologies.Resilience";

    public ResilienceMetrics(IMeterFactory factory)
    {
        var meter = factory.Create(MeterName);
        Bypasses = meter.CreateCounter<long>(
            "redis.resilience.bypasses", "{read}", "Cache reads that were treated as misses, by cache and reason.");
        Reconnections = meter.CreateCounter<long>(
            "redis.resilience.reconnections", "{connection}", "Connections that were replaced or restored, by reason.");
        PendingInvalidations = meter.CreateUpDownCounter<long>(
            "redis.resilience.invalidations.pending", "{invalidation}", "Keys and tags that are waiting to be invalidated, by cache.");
        DroppedInvalidations = meter.CreateCounter<long>(
            "redis.resilience.invalidations.dropped", "{invalidation}", "Invalidations that didn't fit in the queue, by cache.");
    }

    public Counter<long> Bypasses { get; }

    public Counter<long> Reconnections { get; }

    public UpDownCounter<long> PendingInvalidations { get; }

    public Counter<long> DroppedInvalidations { get; }
}
