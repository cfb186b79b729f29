using Microsoft.Extensions.Logging;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// A circuit breaker for the Redis calls that local-only entries can do without. After a call fails or is late, callers stop waiting
/// until a background probe gets a reply.
/// </summary>
/// <param name="connection">The topology.</param>
/// <param name="probe">A command that the cache's user may run and that changes nothing.</param>
/// <param name="timeout">The longest wait for a call.</param>
/// <param name="logger">The cache's log.</param>
internal sealed class OptionalCalls(IRedisConnection connection, RedisCommand probe, TimeSpan timeout, ILogger logger)
{
    /// <summary>The maximum number of calls that wait in the background during an outage.</summary>
    private const int MaxPending = 1024;

    /// <summary>The pause after a failed probe. The probe itself waits for a master, so a short pause causes little load.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(100);

    private int _pending;
    private bool _isServerDown;

    public bool IsServerDown => Volatile.Read(ref _isServerDown);

    /// <summary>Starts a call. The result is missing if Redis fails, or if too many calls are pending during an outage.</summary>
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
            // The connection logs a rejected command and reports it to the health check.
            return default;
        }
        finally
        {
            Interlocked.Decrement(ref _pending);
        }
    }

    /// <summary>Waits for a started call, up to the timeout and only while Redis is up. A late call continues in the background.</summary>
    public async ValueTask<Lookup<T>> WaitAsync<T>(Task<Lookup<T>> call, CancellationToken token)
    {
        try
        {
            // This is a network deadline, so it ignores the app's TimeProvider, which a test may have stopped.
            return call.IsCompleted || !IsServerDown ? await call.WaitAsync(timeout, token).ConfigureAwait(false) : default;
        }
        catch (TimeoutException)
        {
            Trip();
            return default;
        }
    }

    /// <summary>Waits for a read that is already in progress. A read that the near cache has served allocates nothing.</summary>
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
                // An error is a reply too, and a closed connection needs no more probes.
                break;
            }
        }

        Volatile.Write(ref _isServerDown, value: false);
    }
}

/// <summary>The settings of <see cref="OptionalCalls"/>, which tests change.</summary>
internal sealed class OptionalCallOptions
{
    /// <summary>The longest wait: far above a normal round trip, and short enough for a caller that has opted out of Redis.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMilliseconds(250);
}
