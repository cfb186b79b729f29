using Microsoft.Extensions.Logging;

namespace RedisLib.Locks;

/// <summary>Provides distributed locks with fencing tokens for mutual exclusion across processes and machines.</summary>
/// <remarks>
/// <para>On a Raft group, each owner receives a unique token that is greater than all previous tokens, even if servers fail.</para>
/// <para>In the other modes, a failover can lose writes that were not yet replicated, including a lock and its token. Two owners can then
/// hold the lock at the same time. Tokens advance by a random step, so the two owners almost certainly have different tokens,
/// but the later owner can have the lower one.</para>
/// <para>In any mode, an owner's process or machine can be paused for longer than the lease and then continue without knowing that it has
/// lost the lock. A resource that requires a single writer must therefore check the fencing token. See
/// <see cref="RedisLock.Token"/>.</para>
/// <para>The last token for each lock name is kept in a small persistent key. A server with an <c>allkeys-*</c> eviction policy can evict
/// this key.</para>
/// </remarks>
/// <param name="connection">The connection to the topology that stores the locks.</param>
/// <param name="clock">The time provider, or <see langword="null"/> to use the system clock.</param>
public sealed class RedisLocks(IRedisConnection connection, TimeProvider? clock = null)
{
    /// <summary>The minimum lease duration, 100 milliseconds. A shorter lease could expire before its first renewal completes.</summary>
    internal static readonly TimeSpan MinLease = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum lease duration, one day. If an owner crashes, its lock remains held until the lease expires.</summary>
    internal static readonly TimeSpan MaxLease = TimeSpan.FromDays(1);

    /// <summary>The polling interval while another owner holds the lock. Each poll is a single inexpensive read.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The maximum time that a failed or canceled acquisition waits for the lock to be released. The release then continues in the
    /// background.
    /// </summary>
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _clock = clock ?? TimeProvider.System;
    private bool _hasWarned;

    /// <summary>
    /// Gets the prefix for lock names. For example, with the prefix <c>shop:</c>, the lock <c>orders</c> is named <c>shop:orders</c>. An
    /// ACL user that is restricted to keys with this prefix can acquire these locks.
    /// </summary>
    public string InstanceName { get; init; } = "";

    /// <summary>
    /// Gets the instance names of the app's caches. An ACL user that is restricted to one of these prefixes can acquire locks whose names
    /// start with it.
    /// </summary>
    internal IReadOnlyList<string> CacheInstanceNames { get; init; } = [];

    internal ILogger? Logger { get; init; }

    /// <summary>
    /// Tries to acquire a lock, waiting up to the specified time if another owner holds it. Waiting callers acquire the lock in no
    /// particular order.
    /// </summary>
    /// <param name="name">The name of the lock.</param>
    /// <param name="lease">
    /// The time after which the lock expires if its owner crashes, between 100 milliseconds and one day. The lease is
    /// renewed automatically while the lock is held. Use 10 seconds or more so that the lock survives a failover.
    /// </param>
    /// <param name="wait">The maximum time to wait for the lock, or zero to try only once.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <returns>The acquired lock, or <see langword="null"/> if another owner still holds it. Dispose the lock to release it.</returns>
    /// <exception cref="RedisUnavailableException">No server responded to the last attempt.</exception>
    public async ValueTask<RedisLock?> TryAcquireAsync(
        string name, TimeSpan lease, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(lease, MinLease);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(lease, MaxLease);
        ArgumentOutOfRangeException.ThrowIfLessThan(wait, TimeSpan.Zero);
        var claim = new LockClaim(connection, InstanceName + name, lease, CacheInstanceNames.Append(InstanceName));
        try
        {
            return await TryAcquireAsync(claim, wait, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisException or OperationCanceledException)
        {
            // An attempt that got no reply may still have acquired the lock, so release it.
            await claim.ReleaseAsync().WaitAsync(ReleaseTimeout, _clock, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async ValueTask<RedisLock?> TryAcquireAsync(LockClaim claim, TimeSpan wait, CancellationToken cancellationToken)
    {
        var start = _clock.GetTimestamp();
        while (true)
        {
            var isLastAttempt = _clock.GetElapsedTime(start) >= wait;
            try
            {
                if (await TryAcquireOnceAsync(claim, cancellationToken).ConfigureAwait(false) is { } held)
                {
                    return held;
                }
            }
            catch (RedisUnavailableException) when (!isLastAttempt)
            {
                // Retry. If this attempt acquired the lock, the next attempt succeeds because it uses the same owner ID.
            }

            if (isLastAttempt)
            {
                return null;
            }

            await WaitUntilFreeAsync(claim, start, wait, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<RedisLock?> TryAcquireOnceAsync(LockClaim claim, CancellationToken cancellationToken)
    {
        var sentAt = _clock.GetTimestamp();
        var token = await claim.TryAcquireAsync(cancellationToken).ConfigureAwait(false);
        if (token is not null && _clock.GetElapsedTime(sentAt) > claim.Lease / RedisLock.RenewalsPerLease)
        {
            // The lease is measured from the request, so waiting for a failover may have used it up. Acquire again for a fresh lease.
            sentAt = _clock.GetTimestamp();
            token = await claim.TryAcquireAsync(cancellationToken).ConfigureAwait(false);
        }

        if (claim.LacksCommonKey && Logger is not null && !Interlocked.Exchange(ref _hasWarned, value: true))
        {
            LocksLog.HeldWithinPrefixOnly(Logger, connection.Name);
        }

        return token is null ? null : new RedisLock(claim, token.Value, sentAt, _clock);
    }

    private async Task WaitUntilFreeAsync(LockClaim claim, long start, TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            do
            {
                await Task.Delay(PollInterval, _clock, cancellationToken).ConfigureAwait(false);
            }
            while (_clock.GetElapsedTime(start) < wait && await claim.IsHeldAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (RedisUnavailableException)
        {
            // Ignore the failure. If the outage persists, the last attempt to acquire the lock throws.
        }
    }
}
