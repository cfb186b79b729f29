namespace RedisTopologies.Resilience.Connections;

/// <summary>The state of a multiplexer at one tick.</summary>
/// <param name="IsDown">Whether the client has no connection, or has lost its connection to a primary that it needs.</param>
/// <param name="IsConnecting">Whether a connection attempt is in progress.</param>
/// <param name="IsUnresponsive">Whether a probe is overdue.</param>
/// <param name="LostPrimary">Whether the client lacks a primary that it used to have.</param>
/// <param name="WriteRejected">Whether a write has just failed because its server is a replica.</param>
internal readonly record struct Observation(
    bool IsDown = false, bool IsConnecting = false, bool IsUnresponsive = false, bool LostPrimary = false, bool WriteRejected = false);

/// <summary>Decides when a multiplexer fails fast, retries, and searches for its primary.</summary>
/// <remarks>Time is counted in ticks, so that a paused or starved process doesn't mistake its own delay for the server's.</remarks>
internal sealed class RecoveryState(TimeSpan commandTimeout)
{
    /// <summary>The interval of the monitor and of the client's heartbeat, which limits how soon either can react.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    /// <summary>The fraction of the command timeout after which commands fail fast in an outage. By default, that's two seconds.</summary>
    private const double BlipShare = 0.4;

    /// <summary>The number of attempts after which the retry and search intervals increase, to limit log noise and interruptions.</summary>
    private const int FastAttempts = 80;

    /// <summary>The number of steps in which the time limit of a stalled attempt grows, so that a slow handshake can finish.</summary>
    private const int GrowthSteps = 4;

    /// <summary>The intervals between connection attempts. The heartbeat rounds them up to 0.5 and 1.5 seconds.</summary>
    private static readonly TimeSpan FastRetry = TimeSpan.FromSeconds(0.4), SlowRetry = TimeSpan.FromSeconds(1.4);

    /// <summary>The intervals between searches for a primary. The slow one applies only while the app isn't writing.</summary>
    private static readonly TimeSpan FastSearch = TimeSpan.FromSeconds(1.5), SlowSearch = TimeSpan.FromSeconds(30);

    /// <summary>The longest command timeout that counts as failing fast. It's the timeout of RedLock.net.</summary>
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1);

    private TimeSpan _downFor, _healthyFor, _sinceSearch = SlowSearch;
    private int _searches;
    private bool _wasUnresponsive;

    public bool FailsFast { get; set; }

    /// <summary>Gets whether commands already fail quickly. Rejecting them would gain little, and could lose a lock's release.</summary>
    public bool HasShortTimeout => commandTimeout <= ShortTimeout;

    public bool ShouldSearch { get; private set; }

    /// <summary>Gets whether the multiplexer has been healthy for long enough to report its recovery.</summary>
    public bool IsSettled => _healthyFor >= FastSearch;

    /// <summary>Returns whether to connect again. Doing so aborts the previous attempt, unless that has ended.</summary>
    public static bool ShouldRetry(long count, TimeSpan elapsed, bool hasEnded, TimeSpan connectTimeout) => elapsed >= (hasEnded
        ? count < FastAttempts ? FastRetry : SlowRetry
        : connectTimeout * (1 + ((double)(count % GrowthSteps) / GrowthSteps)));

    public void Advance(Observation seen)
    {
        _healthyFor = seen with { IsConnecting = false } == default ? _healthyFor + Tick : TimeSpan.Zero;
        _downFor = seen.IsDown ? _downFor + Tick : TimeSpan.Zero;
        _wasUnresponsive = seen.IsDown ? _wasUnresponsive : seen.IsUnresponsive;

        // An attempt in progress might be a slow handshake, unless the server had already stopped responding.
        var isHandshake = seen.IsConnecting && !_wasUnresponsive;
        FailsFast = seen.IsDown && (FailsFast || _downFor > commandTimeout * (isHandshake ? 1 : BlipShare));

        _sinceSearch += Tick;
        ShouldSearch = (seen.LostPrimary || seen.WriteRejected)
            && _sinceSearch >= (seen.WriteRejected || _searches < FastAttempts ? FastSearch : SlowSearch);
        _searches = seen.LostPrimary ? _searches + (ShouldSearch ? 1 : 0) : 0;
        _sinceSearch = ShouldSearch ? TimeSpan.Zero : _sinceSearch;
    }
}
