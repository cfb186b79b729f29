namespace RedisLib.Caching;

/// <summary>The renewals of sliding times. A read does not wait for its renewal, and must not fail for lack of a master.</summary>
internal sealed class BackgroundRenewals
{
    /// <summary>
    /// The most renewals at once: twice the commands that a node has in flight. Reads go on during a failover, and each would leave a
    /// waiting call behind.
    /// </summary>
    public const int MaxCount = 16 * 1024;

    private int _count;

    /// <summary>Starts a renewal, unless too many wait already.</summary>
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
            // The entry ends earlier than it might have.
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }
}
