namespace RedisLib.Routing;

/// <summary>
/// Tracks how long a master has been unavailable, to distinguish a failover from an outage. Calls wait for a failover to finish, but fail
/// early during an outage so that they don't pile up.
/// </summary>
internal sealed class OutageDetector(RedisOptions options)
{
    /// <summary>
    /// How long the topology is polled continuously after a master is lost. An election takes about 0.3 seconds, so pausing between polls
    /// would noticeably delay recovery.
    /// </summary>
    private static readonly TimeSpan FastPollDuration = TimeSpan.FromSeconds(1);

    private long? _since;
    private volatile bool _isOutage;

    /// <summary>
    /// Gets a value indicating whether a master has been unavailable for longer than the operation timeout, or all nodes reject the
    /// credentials.
    /// </summary>
    public bool IsOutage => _isOutage;

    /// <summary>Records that a topology refresh found a master unavailable.</summary>
    /// <param name="isAuthFailure">Whether all nodes rejected the client's credentials.</param>
    /// <returns>The delay before the next refresh.</returns>
    public TimeSpan RecordUnavailable(bool isAuthFailure)
    {
        _since ??= options.TimeProvider.GetTimestamp();
        var duration = options.TimeProvider.GetElapsedTime(_since.Value);
        _isOutage = isAuthFailure || duration >= options.OperationTimeout;
        return duration < FastPollDuration ? TimeSpan.Zero : RefreshIntervals.Unstable;
    }

    /// <summary>Resets the state after a topology refresh finds all masters available.</summary>
    public void Reset()
    {
        _since = null;
        _isOutage = false;
    }
}
