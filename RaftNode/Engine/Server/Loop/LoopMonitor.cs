using RaftNode.Server.Features;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>Monitors the event loop: it measures the rounds, and collects metrics on request.</summary>
internal sealed class LoopMonitor(ServerContext server, MetricsCache cache)
{
    private readonly TimeProvider _time = server.Time;
    private readonly LatencyHistogram _rounds = new();
    private readonly ServerMetricsCollector _collector = new(server);
    private readonly double _nanosecondsInTick = 1e9 / server.Time.TimestampFrequency;
    private long _begunAt;

    /// <summary>The waiting is over.</summary>
    public void BeginRound() => _begunAt = _time.GetTimestamp();

    /// <summary>All that was to be done is done.</summary>
    public void EndRound()
    {
        _rounds.Add((long)((_time.GetTimestamp() - _begunAt) * _nanosecondsInTick));
        if (cache.IsWanted)
        {
            cache.Publish(_collector.Collect(_rounds));
        }
    }
}
