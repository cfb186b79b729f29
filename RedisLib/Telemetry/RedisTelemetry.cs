using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace RedisLib.Telemetry;

/// <summary>
/// Defines the traces and metrics that this library emits, following the OpenTelemetry semantic conventions for database clients.
/// </summary>
/// <remarks>The overhead is negligible when there is no listener. Telemetry never includes keys, values, or passwords.</remarks>
internal static class RedisTelemetry
{
    /// <summary>The name of the activity source. Pass it to <c>AddSource</c> to collect traces.</summary>
    public const string ActivitySourceName = "RedisLib";

    /// <summary>The name of the meter. Pass it to <c>AddMeter</c> to collect metrics.</summary>
    public const string MeterName = "RedisLib";

    /// <summary>
    /// The name of the activity that wraps a connection's background queries. These queries don't create spans, regardless of the sampler.
    /// </summary>
    internal const string BackgroundActivity = "RedisLib.Background";

    // The bucket boundaries, in seconds, range from a loopback round trip to a call that times out.
    private static readonly InstrumentAdvice<double> DurationBuckets = new()
    {
        HistogramBucketBoundaries =
            [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    internal static readonly Meter Meter = new(MeterName);

    private static readonly ConcurrentDictionary<NodeTelemetry, Func<int>> PendingCounts = new();

    static RedisTelemetry() => Meter.CreateObservableUpDownCounter(
        "redis.client.pending_commands", ObservePending, "{command}", "The number of commands that are waiting for a reply.");

    internal static ActivitySource Source { get; } = new(ActivitySourceName);

    internal static Histogram<double> OperationDuration { get; } = Meter.CreateHistogram(
        "db.client.operation.duration", "s", "The duration of database client operations.", tags: null, DurationBuckets);

    internal static Counter<long> Reconnects { get; } = Meter.CreateCounter<long>(
        "redis.client.reconnects", "{connection}", "The number of reconnections after a lost connection.");

    internal static Counter<long> Redirections { get; } = Meter.CreateCounter<long>(
        "redis.client.redirections", "{redirection}", "The number of MOVED and ASK redirections followed.");

    internal static Counter<long> Retries { get; } = Meter.CreateCounter<long>(
        "redis.client.retries", "{retry}", "The number of commands that were safely retried.");

    internal static bool IsObserved => Source.HasListeners() || OperationDuration.Enabled;

    /// <summary>Increments the counter of redirections that the client has followed.</summary>
    /// <param name="topology">The topology name.</param>
    /// <param name="kind">The redirection type, <c>MOVED</c> or <c>ASK</c>.</param>
    internal static void CountRedirection(string topology, string kind) =>
        Redirections.Add(1, new(Attributes.Topology, topology), new("redis.redirection", kind));

    /// <summary>Increments the counter of retried commands.</summary>
    /// <param name="topology">The topology name.</param>
    /// <param name="reason">The error prefix of the reply, or <c>connection</c> for a connection failure.</param>
    internal static void CountRetry(string topology, string reason) =>
        Retries.Add(1, new(Attributes.Topology, topology), new(Attributes.ErrorType, reason));

    internal static void Register(NodeTelemetry node, Func<int> pendingCount) => PendingCounts[node] = pendingCount;

    internal static void Unregister(NodeTelemetry node) => PendingCounts.TryRemove(node, out _);

    private static IEnumerable<Measurement<int>> ObservePending() =>
        PendingCounts
            .GroupBy(entry => (entry.Key.Endpoint, entry.Key.TopologyName))
            .Select(node => new Measurement<int>(node.Sum(entry => entry.Value()), node.First().Key.Tags));
}
