using System.Diagnostics.Metrics;
using RaftNode.Server.Telemetry;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Exposes the server's metrics as observable instruments, which add no overhead to commands. Durations are reported as a count, a sum and
/// quantiles, because an OpenTelemetry histogram would have to record every measurement individually.
/// </summary>
internal sealed class ServerMeter : IDisposable
{
    /// <summary>The maximum time to wait for the event loop to collect fresh metrics. Normally, this takes one iteration.</summary>
    private static readonly TimeSpan MetricsTimeout = TimeSpan.FromSeconds(1);

    private static readonly double[] Quantiles = [0.5, 0.99, 0.999];

    private readonly Meter _meter = new(RaftNodeTelemetry.MeterName);
    private readonly ManualResetEventSlim _collected = new();
    private readonly MetricsCache _cache;
    private readonly TimeProvider _time;

    public ServerMeter(MetricsCache cache, TimeProvider time)
    {
        _cache = cache;
        _time = time;
        cache.Subscribe(_collected.Set);
        foreach (var metric in MetricTable.All)
        {
            Add(metric);
        }
    }

    public void Dispose()
    {
        _cache.Unsubscribe(_collected.Set);
        _meter.Dispose();
        _collected.Dispose();
    }

    private void Add(Metric metric)
    {
        var name = metric.OpenTelemetryName;
        switch (metric)
        {
            case NumberMetric { Kind: MetricKind.Counter } counter:
                _meter.CreateObservableCounter(name, () => Read(counter), counter.Unit.Symbol, counter.Help);
                break;
            case NumberMetric gauge:
                _meter.CreateObservableGauge(name, () => Read(gauge), gauge.Unit.Symbol, gauge.Help);
                break;
            case DurationMetric durations:
                _meter.CreateObservableCounter(
                    $"{name}.count", () => Read(durations, static times => times.Count), "{time}", durations.Help);
                _meter.CreateObservableCounter(
                    $"{name}.sum", () => Read(durations, static times => times.Seconds), durations.Unit.Symbol, durations.Help);
                _meter.CreateObservableGauge($"{name}.quantile", () => ReadQuantiles(durations), durations.Unit.Symbol, durations.Help);
                break;
        }
    }

    private IEnumerable<Measurement<double>> Read(NumberMetric metric) =>
        Metrics() is { } metrics
            ? metric.Read(metrics).Select(value => new Measurement<double>(value.Value, Tags(metric, value.Label)))
            : [];

    private IEnumerable<Measurement<double>> Read(DurationMetric metric, Func<DurationMetrics, double> read) =>
        Metrics() is { } metrics
            ? metric.Read(metrics).Select(value => new Measurement<double>(read(value.Durations), Tags(metric, value.Label)))
            : [];

    private IEnumerable<Measurement<double>> ReadQuantiles(DurationMetric metric) =>
        Metrics() is { } metrics
            ? from value in metric.Read(metrics)
              from quantile in Quantiles
              select new Measurement<double>(value.Durations.Quantile(quantile), [.. Tags(metric, value.Label), new("quantile", quantile)])
            : [];

    private static KeyValuePair<string, object?>[] Tags(Metric metric, string? label) =>
        metric.Label is { } name ? [new($"raftnode.{name}", label)] : [];

    /// <summary>
    /// Returns recent metrics, or the last known metrics if the server is busy. Returns null while the server is loading its data.
    /// </summary>
    private ServerMetrics? Metrics()
    {
        var now = _time.GetTimestamp();
        if (_cache.Phase == ServerPhase.Serving && _cache.GetIfFresh(now) is null)
        {
            _collected.Reset();
            _cache.Request();
            _collected.Wait(MetricsTimeout);
        }

        return _cache.Latest;
    }
}
