namespace RedisTopologies.Resilience.Connections;

/// <summary>A circuit breaker for one server. While it's active, disposable entries are misses and aren't sent to Redis.</summary>
/// <remarks>A slow probe activates it only if the server has also stalled, because the probe might be queued behind a burst.</remarks>
internal sealed class Bypass
{
    /// <summary>How long a server must be healthy again. This gives other instances time to reconnect and replay their removals.</summary>
    private static readonly TimeSpan MinHealthy = TimeSpan.FromSeconds(1);

    private TimeSpan _downFor, _healthyFor;
    private bool _hasStalled;

    public bool IsActive { get; private set; }

    /// <summary>Records the state of the server.</summary>
    /// <param name="isConnected">Whether the client is connected to it.</param>
    /// <param name="isSilent">Whether a command has waited for the whole tick without any bytes arriving.</param>
    /// <param name="latency">The duration of the latest probe, or the age of the current one if that's longer.</param>
    /// <param name="timeout">The cache timeout.</param>
    public void Advance(bool isConnected, bool isSilent, TimeSpan latency, TimeSpan timeout)
    {
        _downFor = isConnected ? TimeSpan.Zero : _downFor + Schedule.Tick;
        _healthyFor = isConnected && !isSilent && latency <= timeout ? _healthyFor + Schedule.Tick : TimeSpan.Zero;
        _hasStalled = (_hasStalled || isSilent) && _healthyFor < MinHealthy;
        IsActive = IsActive ? _healthyFor < MinHealthy : _downFor > timeout || (_hasStalled && latency > timeout);
    }
}
