using Microsoft.Extensions.Logging;

namespace RedisLib.Locks;

/// <summary>Locks that one owner at a time holds, across processes and machines, with fencing tokens.</summary>
/// <remarks>
/// <para>On a Raft group a token is given once, whatever servers die: each owner has a greater one than all before.</para>
/// <para>In the other modes a master that dies may lose writes that it had not sent to the replica that takes over: a lock, and its token.
/// Then two owners can hold the lock at the same time, <b>with the same token</b>. That is good enough to save work, and not to protect
/// data.</para>
/// <para>In every mode an owner may be held up for longer than its lease (by a pause of its process or machine), and go on without knowing
/// that another one has the lock. So a resource that must have only one writer compares tokens: see <see cref="RedisLock.Token"/>.</para>
/// <para>Each name keeps one small key for its last token. A server that evicts keys (<c>maxmemory-policy allkeys-...</c>) may forget
/// it.</para>
/// </remarks>
/// <param name="connection">The topology that keeps the locks.</param>
/// <param name="clock">The clock, or null for that of the system.</param>
public sealed class RedisLocks(IRedisConnection connection, TimeProvider? clock = null)
{
    /// <summary>The shortest lease, 100 ms: a shorter one could end while its first renewal is on the way.</summary>
    public static readonly TimeSpan MinLease = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest lease, a day: the lock of a dead owner stays taken until its lease ends.</summary>
    public static readonly TimeSpan MaxLease = TimeSpan.FromDays(1);

    /// <summary>
    /// The pause between two looks at a lock that another owner has: little beside a lease, and a tiny read for the server.
    /// </summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The time that a failed or cancelled attempt waits for its release, which goes on waiting for a master by itself.</summary>
    private static readonly TimeSpan ReleasePatience = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _clock = clock ?? TimeProvider.System;
    private bool _hasWarned;

    /// <summary>
    /// The text before the name of each lock, such as <c>shop:</c>: <c>orders</c> is then the lock <c>shop:orders</c>. A user that may use
    /// only the keys of this prefix can take these locks.
    /// </summary>
    public string InstanceName { get; init; } = "";

    /// <summary>
    /// The instance names of the application's caches. The user of such a prefix can take the locks whose names begin with it.
    /// </summary>
    internal IReadOnlyList<string> CacheInstanceNames { get; init; } = [];

    internal ILogger? Logger { get; init; }

    /// <summary>Takes a lock, and waits for it while another owner has it. Waiting callers are served in no particular order.</summary>
    /// <param name="name">The name of the lock, any text.</param>
    /// <param name="lease">
    /// The time after which the lock is free when its owner has died, from <see cref="MinLease"/> to <see cref="MaxLease"/>. While held it
    /// is renewed. Longer than a failover takes, 10 s or more, it outlives one.
    /// </param>
    /// <param name="wait">The longest wait; zero tries once.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The lock, to be disposed of, or null when another owner has it still.</returns>
    /// <exception cref="RedisUnavailableException">No server answered at the end of the wait.</exception>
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
            // An attempt without a reply may have taken it.
            await claim.ReleaseAsync().WaitAsync(ReleasePatience, _clock, CancellationToken.None)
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
                if (await TakeAsync(claim, cancellationToken).ConfigureAwait(false) is { } held)
                {
                    return held;
                }
            }
            catch (RedisUnavailableException) when (!isLastAttempt)
            {
                // The next attempt takes the lock, too, if this one has taken it.
            }

            if (isLastAttempt)
            {
                return null;
            }

            await WaitUntilFreeAsync(claim, start, wait, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<RedisLock?> TakeAsync(LockClaim claim, CancellationToken cancellationToken)
    {
        var sentAt = _clock.GetTimestamp();
        var token = await claim.TakeAsync(cancellationToken).ConfigureAwait(false);
        if (token is not null && _clock.GetElapsedTime(sentAt) > claim.Lease / RedisLock.RenewalsInLease)
        {
            // The owner counts the lease from its request, so the wait for a failover may have used it up.
            sentAt = _clock.GetTimestamp();
            token = await claim.TakeAsync(cancellationToken).ConfigureAwait(false);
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
                await Task.Delay(LookInterval, _clock, cancellationToken).ConfigureAwait(false);
            }
            while (_clock.GetElapsedTime(start) < wait && await claim.IsTakenAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (RedisUnavailableException)
        {
            // The next attempt to take the lock reports a lasting failure.
        }
    }
}
