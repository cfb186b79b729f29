namespace RedisLib.Caching;

/// <summary>
/// Renews sliding expirations in the background, so that a read neither waits for the renewal nor fails when no master is available.
/// </summary>
internal sealed class BackgroundRenewals
{
    /// <summary>
    /// The maximum number of concurrent renewals, twice the in-flight command limit of a node. Without a limit, reads during a failover
    /// would queue renewals indefinitely.
    /// </summary>
    public const int MaxCount = 16 * 1024;

    private int _count;

    /// <summary>Starts a renewal, or skips it if too many renewals are already pending.</summary>
    public void Start<TState>(TState state, Func<TState, Task> renew)
    {
        if (Volatile.Read(ref _count) < MaxCount)
        {
            _ = RunAsync(state, renew);
        }
    }

    private async Task RunAsync<TState>(TState state, Func<TState, Task> renew)
    {
        Interlocked.Increment(ref _count);
        try
        {
            await renew(state).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisException or ObjectDisposedException)
        {
            // Ignore the failure. The entry just expires earlier than it otherwise would.
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }
}
