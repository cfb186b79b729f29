using RaftNode.Server.Features;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>Measures the duration of event loop iterations and collects the server's metrics on request.</summary>
internal sealed class LoopMonitor(ServerContext server, MetricsCache cache)
{
    private readonly TimeProvider _time = server.Time;
    private readonly LatencyHistogram _iterations = new();
    private readonly ServerMetricsCollector _collector = new(server);
    private readonly double _nanosecondsPerTick = 1e9 / server.Time.TimestampFrequency;
    private long _startedAt;

    /// <summary>Records the start of an iteration, after the wait for socket events.</summary>
    public void BeginIteration() => _startedAt = _time.GetTimestamp();

    /// <summary>Records the duration of the iteration and publishes the metrics if they were requested.</summary>
    public void EndIteration()
    {
        _iterations.Add((long)((_time.GetTimestamp() - _startedAt) * _nanosecondsPerTick));
        if (cache.IsRequested)
        {
            cache.Publish(_collector.Collect(_iterations));
        }
    }
}
