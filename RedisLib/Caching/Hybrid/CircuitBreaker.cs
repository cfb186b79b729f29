using Microsoft.Extensions.Logging;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// A circuit breaker for Redis calls that are optional for local-only entries. After a call fails or times out, callers stop waiting for
/// Redis until a background probe gets a reply.
/// </summary>
/// <param name="connection">The Redis connection.</param>
/// <param name="probe">A command without side effects that the cache's ACL user is allowed to run.</param>
/// <param name="timeout">The maximum time to wait for a call.</param>
/// <param name="logger">The logger.</param>
internal sealed class CircuitBreaker(IRedisConnection connection, RedisCommand probe, TimeSpan timeout, ILogger logger)
{
    /// <summary>The maximum number of calls that can be pending in the background during an outage.</summary>
    private const int MaxPending = 1024;

    /// <summary>The delay after a failed probe. A short delay causes little load because each probe already waits for a master.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(100);

    private int _pending;
    private bool _isServerDown;

    public bool IsServerDown => Volatile.Read(ref _isServerDown);

    /// <summary>Starts a call. Returns an empty result if the call fails or if too many calls are pending during an outage.</summary>
    public async Task<Lookup<T>> StartAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return Interlocked.Increment(ref _pending) > MaxPending && IsServerDown
                ? default
                : new(IsFound: true, await call().ConfigureAwait(false));
        }
        catch (RedisUnavailableException)
        {
            Trip();
            return default;
        }
        catch (Exception exception) when (exception is RedisException or ObjectDisposedException)
        {
            // The connection already logs rejected commands and reports them to the health check.
            return default;
        }
        finally
        {
            Interlocked.Decrement(ref _pending);
        }
    }

    /// <summary>
    /// Waits for a call to complete, up to the timeout. Doesn't wait while Redis is down. A call that times out continues in the
    /// background.
    /// </summary>
    public async ValueTask<Lookup<T>> WaitAsync<T>(Task<Lookup<T>> call, CancellationToken token)
    {
        try
        {
            // Use real time for this network timeout. The app's TimeProvider could be a fake clock in tests.
            return call.IsCompleted || !IsServerDown ? await call.WaitAsync(timeout, token).ConfigureAwait(false) : default;
        }
        catch (TimeoutException)
        {
            Trip();
            return default;
        }
    }

    /// <summary>Waits for a read that is already in progress. Doesn't allocate if the near cache served the read synchronously.</summary>
    public ValueTask<Lookup<T>> WaitAsync<T>(ValueTask<T> read, CancellationToken token) =>
        read.IsCompletedSuccessfully ? new(new Lookup<T>(IsFound: true, read.Result)) : WaitAsync(StartAsync(read.AsTask), token);

    private void Trip()
    {
        if (!Interlocked.Exchange(ref _isServerDown, value: true))
        {
            HybridCacheLog.LocalEntriesUnchecked(logger, connection.Name);
            _ = ProbeAsync();
        }
    }

    private async Task ProbeAsync()
    {
        while (IsServerDown)
        {
            try
            {
                await connection.ExecuteAsync(probe).ConfigureAwait(false);
                break;
            }
            catch (RedisUnavailableException)
            {
                await Task.Delay(ProbeInterval).ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is RedisException or ObjectDisposedException)
            {
                // Stop probing. An error reply means that the server is up, and a disposed connection can't be probed.
                break;
            }
        }

        Volatile.Write(ref _isServerDown, value: false);
    }
}

/// <summary>Options for <see cref="CircuitBreaker"/> that tests can override.</summary>
internal sealed class CircuitBreakerOptions
{
    /// <summary>
    /// Gets or sets the maximum time to wait for an optional call. The default is well above a normal round trip but short enough for
    /// callers that opted out of the distributed cache.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMilliseconds(250);
}
