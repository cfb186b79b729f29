using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using TestServers;

namespace Hosting.Tests.Control.Telemetry;

/// <summary>Listens to the spans and metrics of one topology, whose name must be unique among the tests that run in parallel.</summary>
internal sealed class RecordedTelemetry : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly ConcurrentQueue<Activity> _spans = new();
    private readonly List<(string Name, long Value, string[] Tags)> _measurements = [];
    private readonly ActivityListener _spanListener;
    private readonly MeterListener _meterListener = new();

    public RecordedTelemetry(string topology)
    {
        var source = $"RedisTopologies.Hosting.{topology}";
        _spanListener = new()
        {
            ShouldListenTo = one => one.Name == source,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(_spanListener);
        _meterListener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == source)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _meterListener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
            _measurements.Add((instrument.Name, value, Array.ConvertAll(tags.ToArray(), tag => $"{tag.Key}={tag.Value}"))));
        _meterListener.SetMeasurementEventCallback<double>((_, value, _, _) => HitRatio = value);
        _meterListener.Start();
    }

    /// <summary>Gets the hit ratio as of the last call to <see cref="Read"/>. No other metric is a fraction.</summary>
    public double? HitRatio { get; private set; }

    public IEnumerable<Activity> Roots => _spans.Where(span => span.ParentSpanId == default);

    /// <summary>Waits for a child span whose name starts with a prefix, or for a root span if no parent is specified.</summary>
    public async Task<Activity> WaitForSpanAsync(string prefix, Activity? parent = null)
    {
        Activity? Find() => _spans.FirstOrDefault(span =>
            span.ParentSpanId == (parent?.SpanId ?? default) && span.DisplayName.StartsWith(prefix, StringComparison.Ordinal));

        await Eventually.Is(() => Find() is not null, Timeout, $"a span named '{prefix}'");
        return Find()!;
    }

    /// <summary>Returns the sum of a metric's current values that have all the attributes, which are written as name=value.</summary>
    public long Read(string name, params string[] tags)
    {
        _measurements.Clear();
        _meterListener.RecordObservableInstruments();
        return _measurements.Where(one => one.Name == name && !tags.Except(one.Tags).Any()).Sum(one => one.Value);
    }

    public Task WaitForValueAsync(long expected, string name, params string[] tags) =>
        Eventually.Is(() => Read(name, tags) == expected, Timeout, $"{name} {string.Join(' ', tags)} to be {expected}");

    public void Dispose()
    {
        _spanListener.Dispose();
        _meterListener.Dispose();
    }
}
