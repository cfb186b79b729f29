using RaftNode.Server.Core;
using RaftNode.Server.Instrumentation;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>Removes keys whose time is over between the rounds: once a tick, and in every round while there are many.</summary>
internal sealed class ExpiryWork(ServerCore server)
{
    /// <summary>The longest time that a client which asks meanwhile should wait for it.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(1);

    private readonly TimeProvider _time = server.Time;
    private readonly LatencyMonitor _latency = server.Latency;
    private readonly ServerStatistics _statistics = server.Statistics;

    /// <summary>Whether the next round should go on with it.</summary>
    public bool HasMore { get; private set; }

    /// <summary>Removes some, where they may be removed.</summary>
    /// <param name="start">The time at which clients were served last, as the clock's timestamp.</param>
    public void Step(long start)
    {
        if (!server.State.RemovesExpired)
        {
            HasMore = false;
            return;
        }

        var began = _time.GetTimestamp();
        var watched = _latency.Start();
        do
        {
            HasMore = server.Expiry.Step();
        }
        while (HasMore && _time.GetElapsedTime(start) < MaxTime);
        _latency.End(LatencyMonitor.ExpireCycle, watched, server.State.Now);
        _statistics.ExpiryCuts += HasMore ? 1 : 0;
        _statistics.ExpiryTime += _time.GetElapsedTime(began);
    }
}
