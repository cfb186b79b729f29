namespace RedisTopologies.Resilience.Caches;

/// <summary>The circuit breaker of one cache. While it's active, callers skip Redis, and a background probe waits for recovery.</summary>
internal sealed class Bypass(Func<int, Task> probe, TimeSpan timeout, CacheTelemetry telemetry, CancellationToken stopped)
{
    /// <summary>The number of consecutive failures that start a bypass.</summary>
    private const int MinFailures = 3;

    /// <summary>How long the failures must continue. One stall or one dead shard then doesn't bypass a cache that mostly works.</summary>
    private const int MinFailingMilliseconds = 300;

    /// <summary>How long probes must succeed. This gives other instances time to reconnect and replay their invalidations.</summary>
    private const int MinHealthyMilliseconds = 1000;

    /// <summary>The number of probe keys. A failed probe tries the next one, so that one dead shard can't prolong the bypass.</summary>
    private const int ProbeVariants = 8;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(200);

    private readonly object _gate = new();
    private volatile bool _isActive;
    private volatile bool _isFailing;
    private volatile int _failures;
    private long _failingSince;

    public bool IsActive => _isActive;

    /// <summary>Gets whether the bypass is active and its latest probe failed or was late.</summary>
    public bool IsFailing => _isFailing;

    public void Record(bool replied)
    {
        if (replied && _failures == 0)
        {
            return;
        }

        lock (_gate)
        {
            _failingSince = _failures == 0 ? Environment.TickCount64 : _failingSince;
            _failures = replied || _isActive ? 0 : _failures + 1;
            if (_failures >= MinFailures && Environment.TickCount64 - _failingSince >= MinFailingMilliseconds)
            {
                (_isActive, _failures) = (true, 0);
                Background.Run(ProbeAsync);
            }
        }
    }

    private async Task ProbeAsync()
    {
        telemetry.BypassStarted();
        var variant = 0;
        for (var lastFailure = Environment.TickCount64; Environment.TickCount64 - lastFailure < MinHealthyMilliseconds;)
        {
            await Task.Delay(ProbeInterval, stopped).ConfigureAwait(false);
            var read = probe(variant);
            await read.WaitQuietlyAsync(timeout, stopped).ConfigureAwait(false);
            _isFailing = !read.HasReply();
            if (_isFailing)
            {
                variant = (variant + 1) % ProbeVariants;
                await read.SucceedsAsync().ConfigureAwait(false);
                lastFailure = Environment.TickCount64;
            }
        }

        _isActive = false;
        telemetry.BypassEnded();
    }
}
