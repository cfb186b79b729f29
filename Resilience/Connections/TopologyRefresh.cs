using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Refreshes server roles and moves subscriptions, which the client doesn't do after it closes a silent connection.</summary>
internal sealed class TopologyRefresh
{
    /// <summary>How long a refresh waits for a missing server. The usual five seconds would also delay the client's own refresh.</summary>
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1);

    [ThreadStatic]
    private static bool _isHurrying;

    private Task<bool> _running = Task.FromResult(true);
    private (int Missing, bool LostPrimary) _last;
    private bool _isDue;

    /// <summary>Gets the connect timeout for a refresh that this thread is starting, or null to use the usual one.</summary>
    public static TimeSpan? Timeout => _isHurrying ? ShortTimeout : null;

    public void Advance(ConnectionMultiplexer multiplexer, bool lostPrimary, bool isSearching, bool canHurry)
    {
        var missing = multiplexer.GetServers().Count(server => !server.IsConnected && server.GetCounters().Subscription.Subscriptions == 0);

        // Retry if ConfigureAsync returned false, which means that it was skipped because another refresh was in progress.
        _isDue |= isSearching || (missing > 0 && (missing, lostPrimary) != _last)
            || _running is { IsCompletedSuccessfully: true, Result: false };
        _last = (missing, lostPrimary);
        if (_isDue && _running.IsCompleted && multiplexer.IsConnected)
        {
            (_isDue, _isHurrying) = (false, canHurry && missing > 0);
            _running = RefreshAsync(multiplexer);
            _isHurrying = false;
        }
    }

    private static async Task<bool> RefreshAsync(ConnectionMultiplexer multiplexer)
    {
        try
        {
            return await multiplexer.ConfigureAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The next search tries again.
            return true;
        }
    }
}
