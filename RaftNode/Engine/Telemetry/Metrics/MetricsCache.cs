namespace RaftNode.Telemetry.Metrics;

/// <summary>
/// Shares metrics from the event loop with other threads without locking. The event loop collects metrics only on request, at the end of an
/// iteration, so there is no cost if they aren't scraped.
/// </summary>
/// <param name="time">The time provider.</param>
/// <param name="wake">A callback that wakes the event loop.</param>
internal sealed class MetricsCache(TimeProvider time, Action wake)
{
    /// <summary>How long collected metrics are reused, so that frequent scraping can't overload the server.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(100);

    private volatile Action? _published;
    private volatile TimestampedMetrics? _latest;
    private volatile bool _isRequested;
    private volatile ServerPhase _phase = ServerPhase.Loading;

    private sealed record TimestampedMetrics(ServerMetrics Metrics, long Timestamp);

    /// <summary>Gets or sets the startup phase of the server.</summary>
    public ServerPhase Phase
    {
        get => _phase;
        set => _phase = value;
    }

    /// <summary>Gets the most recently collected metrics, or null if none have been collected.</summary>
    public ServerMetrics? Latest => _latest?.Metrics;

    /// <summary>Gets a value indicating whether a reader is waiting for new metrics.</summary>
    public bool IsRequested => _isRequested;

    /// <summary>
    /// Returns the latest metrics if they were collected after, or shortly before, the specified time. Otherwise, returns null.
    /// </summary>
    /// <param name="timestamp">A timestamp from the time provider.</param>
    public ServerMetrics? GetIfFresh(long timestamp) =>
        _latest is { } latest && time.GetElapsedTime(latest.Timestamp, timestamp) <= MaxAge ? latest.Metrics : null;

    /// <summary>Asks the event loop to collect metrics as soon as possible.</summary>
    public void Request()
    {
        _isRequested = true;
        wake();
    }

    /// <summary>
    /// Registers a callback that runs on the event loop when new metrics are published. This method must be called before the event loop
    /// starts.
    /// </summary>
    public void Subscribe(Action published) => _published += published;

    /// <summary>
    /// Removes a callback registered with <see cref="Subscribe"/>. This method must be called after the event loop has stopped.
    /// </summary>
    public void Unsubscribe(Action published) => _published -= published;

    /// <summary>Makes new metrics available to readers.</summary>
    public void Publish(ServerMetrics metrics)
    {
        _isRequested = false;
        _latest = new TimestampedMetrics(metrics, time.GetTimestamp());
        _published?.Invoke();
    }
}

/// <summary>Specifies whether a server is still loading its data or is serving clients.</summary>
internal enum ServerPhase
{
    /// <summary>The server is loading its data and isn't serving clients yet.</summary>
    Loading,

    Serving,
}
