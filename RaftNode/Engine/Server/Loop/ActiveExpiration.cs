using RaftNode.Server.Core;
using RaftNode.Server.Instrumentation;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>
/// Removes expired keys in the background. It runs once per tick, or in every event loop iteration while many keys are expiring.
/// </summary>
internal sealed class ActiveExpiration(ServerCore server)
{
    /// <summary>The time budget for removing expired keys in one iteration, which limits the added latency for clients.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(1);

    private readonly TimeProvider _time = server.Time;
    private readonly LatencyMonitor _latency = server.Latency;
    private readonly ServerStatistics _statistics = server.Statistics;

    /// <summary>Gets a value indicating whether the next event loop iteration should continue removing expired keys.</summary>
    public bool HasMore { get; private set; }

    /// <summary>
    /// Removes expired keys until the expiration cycle finishes or the time budget is used up. Does nothing if the server's role doesn't
    /// allow it to remove expired keys.
    /// </summary>
    /// <param name="start">The timestamp from which the time budget is measured.</param>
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
        _statistics.ExpiryTimeCapReached += HasMore ? 1 : 0;
        _statistics.ExpiryTime += _time.GetElapsedTime(began);
    }
}
