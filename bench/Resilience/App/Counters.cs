using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Resilience.Bench.App;

/// <summary>Collects an app's database loads, its resource use, and the package's metrics.</summary>
internal sealed class Counters : IDisposable
{
    public const string Loads = "loads";
    public const string HeapBytes = "heap";
    public const string CpuMicroseconds = "cpu";
    public const string Bypasses = "redis.resilience.bypasses";
    public const string Pending = "redis.resilience.invalidations.pending";
    public const string Dropped = "redis.resilience.invalidations.dropped";

    private readonly ConcurrentDictionary<string, long> _values = new();
    private readonly MeterListener _listener = new();

    public Counters()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name is Bypasses or Pending or Dropped)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((instrument, change, _, _) => Add(instrument.Name, change));
        _listener.Start();
    }

    public void Add(string name, long change) => _values.AddOrUpdate(name, (_, added) => added, (_, sum, added) => sum + added, change);

    public Dictionary<string, long> Read(bool collect) => new(_values)
    {
        [HeapBytes] = GC.GetTotalMemory(collect),
        [CpuMicroseconds] = (long)Environment.CpuUsage.TotalTime.TotalMicroseconds,
    };

    public void Dispose() => _listener.Dispose();
}
