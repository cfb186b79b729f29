namespace RaftNode.Telemetry.Metrics;

/// <summary>
/// Holds the event loop's metrics for other threads. The loop collects them only on request, at the end of a round. An unobserved server
/// therefore does no work, and no thread waits for a lock.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="wake">Ends the wait of the thread that executes commands.</param>
internal sealed class MetricsCache(TimeProvider time, Action wake)
{
    /// <summary>Requests within this time get the same metrics, so that scraping cannot keep the server busy.</summary>
    private static readonly TimeSpan Freshness = TimeSpan.FromMilliseconds(100);

    private volatile Action? _published;
    private volatile Dated? _latest;
    private volatile bool _isWanted;
    private volatile ServerPhase _phase = ServerPhase.Loading;

    private sealed record Dated(ServerMetrics Metrics, long Timestamp);

    /// <summary>The phase of the server.</summary>
    public ServerPhase Phase
    {
        get => _phase;
        set => _phase = value;
    }

    /// <summary>The metrics that were taken last, or null.</summary>
    public ServerMetrics? Latest => _latest?.Metrics;

    /// <summary>Whether a reader waits for metrics.</summary>
    public bool IsWanted => _isWanted;

    /// <summary>The metrics of a moment that is not before another one, as far as freshness goes; null when there are none yet.</summary>
    /// <param name="timestamp">The other moment, in ticks of the clock.</param>
    public ServerMetrics? Since(long timestamp) =>
        _latest is { } latest && time.GetElapsedTime(latest.Timestamp, timestamp) <= Freshness ? latest.Metrics : null;

    /// <summary>Requests a collection of metrics as soon as possible.</summary>
    public void Want()
    {
        _isWanted = true;
        wake();
    }

    /// <summary>Registers a callback for new metrics, which runs on the event loop. To be called before the loop starts.</summary>
    public void Follow(Action published) => _published += published;

    /// <summary>Ends that. To be called when that thread has ended.</summary>
    public void Unfollow(Action published) => _published -= published;

    /// <summary>Makes new metrics available to readers.</summary>
    public void Publish(ServerMetrics metrics)
    {
        _isWanted = false;
        _latest = new Dated(metrics, time.GetTimestamp());
        _published?.Invoke();
    }
}

/// <summary>The phases of a server.</summary>
internal enum ServerPhase
{
    /// <summary>The server reads its data, and serves no client yet.</summary>
    Loading,

    Serving,
}
